package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.huck.raft.api.StateChecksum;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes and restores a state object. The format is the state's JSON, followed by a second JSON object with
 * {@link RestoreHint}s if any are needed. Older versions ignore that second object.
 */
final class JsonStateCodec {
    /**
     * Lifts Jackson's read limits, which are lower than the limits on commands, so that every snapshot can be read
     * back.
     */
    static final StreamReadConstraints NO_LIMITS = StreamReadConstraints.builder()
            .maxNameLength(Integer.MAX_VALUE)
            .maxStringLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .build();

    /** From this peer protocol on, a snapshot has the whole state. Its last byte then says so. */
    static final int WHOLE_PROTOCOL = 7;

    static final byte WHOLE_MARKER = '\n';

    /** Obeys all of Jackson's annotations, as 1.0.0 does. */
    static final JsonMapper ANNOTATED = newMapper(new SealedTypeIntrospector());

    private static final class Whole {
        static final JsonMapper JSON = newMapper(new RestAnnotationFilter(), new ExactJdkModule());
    }

    private static final TypeReference<Map<String, RestoreHint>> HINTS = new TypeReference<>() {};

    private static final int MEASUREMENTS_PER_HEAP = 32;

    private final Object state;
    private final Form annotated;

    /** The same as {@link #annotated}, unless that could lose a part of this state. */
    private final Form whole;

    private boolean isWhole;
    private long writtenAtMeasurement;
    private volatile JsonSize size = JsonSize.NONE;

    /**
     * Checks a state, and restores it once, which replaces its hash collections.
     *
     * @param newestVersion the newest version that the program supports
     * @throws IOException if a restore would change the state; the message names the field
     */
    @SuppressWarnings("ReferenceEquality")
    JsonStateCodec(Object state, int newestVersion) throws IOException {
        this.state = state;
        JsonMapper json;
        try {
            json = isLossy(state.getClass()) ? Whole.JSON : ANNOTATED;
            JsonRoundTripCheck.checkTypes(json, state);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        JsonRestoreCollectionPreserver initialCollections = new JsonRestoreCollectionPreserver(json, state);
        restore(
                json,
                initialCollections,
                new JsonSnapshot(json, json.writer(), state, initialCollections).toByteArray());
        whole = new Form(json, state, newestVersion);
        annotated = json == ANNOTATED ? whole : new Form(ANNOTATED, state, newestVersion);
    }

    private static boolean isLossy(Class<?> state) {
        return StateFieldTypes.of(state).classes().stream()
                .anyMatch(type -> ObjectTraits.isFromJdk(type)
                        ? ExactJdkModule.affects(type)
                        : RestAnnotationFilter.affects(type) || (type != state && mayHaveUnknownSubclasses(type)));
    }

    private static boolean mayHaveUnknownSubclasses(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
    }

    /** A mapper, with what it has learned of the initial state. */
    private static final class Form {
        final JsonMapper json;
        final JsonRestoreCollectionPreserver initialCollections;
        final AddedFields added;
        final JsonChecksum checksum;

        Form(JsonMapper json, Object state, int newestVersion) throws IOException {
            this.json = json;
            initialCollections = new JsonRestoreCollectionPreserver(json, state);
            added = new AddedFields(json, state, newestVersion);
            checksum = new JsonChecksum(json, state, added);
        }

        ObjectWriter writer() {
            return json.writer().withAttribute(AddedFields.class, added);
        }
    }

    /** The mapper writes properties in alphabetical order, so that every JVM writes equal states as equal bytes. */
    private static JsonMapper newMapper(AnnotationIntrospector annotations, SimpleModule... more) {
        return JsonMapper.builder(UnpairedSurrogates.readableInKeys(new JsonFactoryBuilder()
                        .streamReadConstraints(NO_LIMITS)
                        // Keys with equal hash codes would make a snapshot unreadable.
                        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)))
                .annotationIntrospector(new FormerNameIntrospector(annotations))
                .addHandler(new RenamedSubclassHandler())
                .visibility(PropertyAccessor.ALL, Visibility.NONE)
                .visibility(PropertyAccessor.FIELD, Visibility.ANY)
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .addModules(
                        new JavaTimeModule(),
                        new Jdk8Module(),
                        new RecordKeyModule(),
                        new JsonTreeModule(),
                        KotlinClassModule.FOR_STATE,
                        SinceModule.NEWEST)
                // The earlier module's serializers run first, so the index gets a set itself and not its sorted copy.
                .addModules(new RestoreHintModule(), DeterministicOrderModule.FOR_STATE, new LosslessReadModule())
                .addModule(new OnlyTablesModule())
                .addModules(more)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .build();
    }

    private Form inUse() {
        return isWhole ? whole : annotated;
    }

    private Form formOf(byte[] snapshot) {
        return isWhole(snapshot) ? whole : annotated;
    }

    static boolean isWhole(byte[] snapshot) {
        return snapshot[snapshot.length - 1] == WHOLE_MARKER;
    }

    void setPeerProtocol(int protocol) {
        isWhole = protocol >= WHOLE_PROTOCOL;
    }

    /** Whether a protocol makes snapshots keep what a node has lost so far at each restart, so that the nodes may differ in it. */
    boolean savesMoreIn(int protocol) {
        return protocol >= WHOLE_PROTOCOL && inUse() != whole;
    }

    void setVersionInUse(int version, String recordedSchema) {
        annotated.added.setVersionInUse(version, recordedSchema);
        whole.added.setVersionInUse(version, recordedSchema);
    }

    AddedFields addedFields() {
        return inUse().added;
    }

    /**
     * Writes the state, without changing it.
     *
     * @throws IOException if a restore would yield another state; the message names the field
     */
    JsonSnapshot capture() throws IOException {
        ObjectWriter writer = isWhole ? whole.writer().withAttribute(HashOrder.class, true) : annotated.writer();
        JsonSnapshot snapshot = new JsonSnapshot(inUse().json, writer, state, inUse().initialCollections);
        if (isWhole) {
            snapshot.append(WHOLE_MARKER);
        }
        return snapshot;
    }

    /**
     * Returns the heap that a snapshot needs. Checksums may be rare, so this measures the state itself after much has been written.
     *
     * @param writtenBytes the size of all writes so far
     */
    long snapshotHeapBytes(long writtenBytes) {
        if (writtenBytes - writtenAtMeasurement > Runtime.getRuntime().maxMemory() / MEASUREMENTS_PER_HEAP) {
            writtenAtMeasurement = writtenBytes;
            JsonChecksum.capture(this::addTo).discard();
        }
        return size.snapshotHeapBytes();
    }

    /** Returns the state's size as of its last checksum. Thread-safe. */
    JsonSize size() {
        return size;
    }

    void addTo(StateChecksum parts) throws IOException {
        try {
            size = inUse().checksum.addTo(parts);
        } catch (JsonMappingException e) {
            throw StateErrors.unwritable(state, e);
        }
    }

    /** Writes a value as if a field of the state had it. */
    byte[] writeValue(Object value, JavaType type) throws IOException {
        return inUse().writer().forType(type).writeValueAsBytes(value);
    }

    /** Like {@link #writeValue}, but converts the value only when it is shown. */
    StatePart.Json describe(@Nullable Object value, JavaType type) {
        return out -> inUse().writer().forType(type).writeValue(out, value);
    }

    /** Returns the fields that a snapshot has. */
    NavigableMap<String, StatePart.Json> fields() {
        JsonMapper json = inUse().json;
        NavigableMap<String, StatePart.Json> fields = new TreeMap<>();
        JsonRoundTripCheck.fields(json, json.constructType(state.getClass()))
                .values()
                .forEach(field -> fields.put(field.getName(), describe(field.getValue(state), field.getType())));
        return fields;
    }

    /** Returns a parser whose codec reads a snapshot's values. */
    JsonParser createParser(byte[] snapshot) throws IOException {
        return formOf(snapshot).json.createParser(snapshot);
    }

    void restore(byte[] snapshot) throws IOException {
        isWhole = isWhole(snapshot);
        restore(inUse().json, inUse().initialCollections, snapshot);
    }

    private void restore(JsonMapper json, JsonRestoreCollectionPreserver initialCollections, byte[] snapshot)
            throws IOException {
        Map<String, RestoreHint> hints;
        try (JsonParser in = ANNOTATED.createParser(snapshot)) {
            in.nextToken();
            hints = in.skipChildren().nextToken() == null ? Map.of() : ANNOTATED.readValue(in, HINTS);
        }
        FinalSettings settings = new FinalSettings(
                state,
                JsonRoundTripCheck.fields(json, json.constructType(state.getClass()))
                        .values());
        try {
            json.readerForUpdating(state)
                    .withAttribute(RestoreContext.class, RestoreContext.restore(hints, initialCollections))
                    .readValue(snapshot);
        } catch (JsonMappingException e) {
            throw StateErrors.unreadable(e);
        }
        initialCollections.finish(hints);
        settings.warnIfReplaced();
        if (state instanceof RestoreListener listener) {
            try {
                listener.afterRestore();
            } catch (RuntimeException e) {
                throw new IOException(state.getClass().getSimpleName() + ".afterRestore has failed: " + e, e);
            }
        }
    }
}
