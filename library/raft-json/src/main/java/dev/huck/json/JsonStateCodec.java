package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.huck.raft.api.StateChecksum;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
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

    /** Writes properties in alphabetical order, so that every JVM writes equal states as equal bytes. */
    private static final JsonMapper JSON = JsonMapper.builder(UnpairedSurrogates.readableInKeys(new JsonFactoryBuilder()
                    .streamReadConstraints(NO_LIMITS)
                    // Keys with equal hash codes would make a snapshot unreadable.
                    .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)))
            .annotationIntrospector(new FormerNameIntrospector(new SealedTypeIntrospector()))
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
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build();

    private static final TypeReference<Map<String, RestoreHint>> HINTS = new TypeReference<>() {};

    private final Object state;
    private final AddedFields added;
    private final JsonChecksum checksum;
    private JsonRestoreCollectionPreserver initialCollections;

    /**
     * Checks a state, and restores it once, which replaces its hash collections.
     *
     * @param newestVersion the newest version that the program supports
     * @throws IOException if a restore would change the state; the message names the field
     */
    JsonStateCodec(Object state, int newestVersion) throws IOException {
        this.state = state;
        try {
            JsonRoundTripCheck.checkTypes(JSON, state);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        initialCollections = new JsonRestoreCollectionPreserver(JSON, state);
        restore(write(JSON.writer()));
        initialCollections = new JsonRestoreCollectionPreserver(JSON, state);
        added = new AddedFields(JSON, state, newestVersion);
        checksum = new JsonChecksum(JSON, state, added);
    }

    AddedFields addedFields() {
        return added;
    }

    /**
     * Writes the state, without changing it.
     *
     * @throws IOException if a restore would yield another state; the message names the field
     */
    byte[] write() throws IOException {
        return write(JSON.writer().withAttribute(AddedFields.class, added));
    }

    private byte[] write(ObjectWriter writer) throws IOException {
        ObjectIndex written;
        try {
            written = ObjectIndex.write(writer, state, state.getClass());
        } catch (JsonMappingException e) {
            throw StateErrors.unwritable(state, e);
        }
        Map<String, RestoreHint> hints = new JsonTrialRestore(JSON, writer, state, written, initialCollections).run();
        if (hints.isEmpty()) {
            return written.json();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(written.json());
        bytes.write('\n');
        JSON.writeValue(bytes, hints);
        return bytes.toByteArray();
    }

    void addTo(StateChecksum parts) throws IOException {
        try {
            checksum.addTo(parts);
        } catch (JsonMappingException e) {
            throw StateErrors.unwritable(state, e);
        }
    }

    /** Writes a value as if a field of the state had it. */
    byte[] writeValue(Object value, JavaType type) throws IOException {
        return JSON.writerFor(type).withAttribute(AddedFields.class, added).writeValueAsBytes(value);
    }

    static JsonParser createParser(byte[] json) throws IOException {
        return JSON.createParser(json);
    }

    /** Reads the value at the parser's token. */
    static @Nullable Object readValue(JsonParser in, JavaType type) throws IOException {
        return JSON.readerFor(type).readValue(in);
    }

    void restore(byte[] json) throws IOException {
        Map<String, RestoreHint> hints;
        try (JsonParser in = JSON.createParser(json)) {
            in.nextToken();
            hints = in.skipChildren().nextToken() == null ? Map.of() : JSON.readValue(in, HINTS);
        }
        FinalSettings settings = new FinalSettings(
                state,
                JsonRoundTripCheck.fields(JSON, JSON.constructType(state.getClass()))
                        .values());
        try {
            JSON.readerForUpdating(state)
                    .withAttribute(RestoreContext.class, RestoreContext.restore(hints, initialCollections))
                    .readValue(json);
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
