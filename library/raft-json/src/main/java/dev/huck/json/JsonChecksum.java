package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.StateChecksum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes the checksum of a state object, with one part for each {@link StatePath}.
 *
 * <p>Programs with different fields compare the parts that both have, so a part's name must determine what it covers. A part
 * that covers several fields therefore has the {@link FieldFingerprint} in its name.
 */
final class JsonChecksum {
    /** Leaves room for the timers, and for the parts that a wrapper of the state machine adds. */
    private static final int MAX_PARTS = StateChecksum.MAX_PARTS - 64;

    private static final int MAX_PATH_LENGTH = StateChecksum.MAX_NAME_LENGTH - 56;

    private record Part(String name, int depth, long hash) {}

    private record VersionedType(JavaType type, Object pendingKey) {}

    private final JsonMapper json;
    private final Object state;
    private final AddedFields added;
    private final Map<VersionedType, Long> fingerprints = new HashMap<>();

    /** It is kept, so that the next checksum needs no reflection. */
    private final StatePath root;

    JsonChecksum(JsonMapper json, Object state, AddedFields added) {
        this.json = json;
        this.state = state;
        this.added = added;
        root = new StatePath(json, json.constructType(state.getClass()));
    }

    /** Computes a checksum at once. If the state can't be written, only the comparison fails, and not the node. */
    static ComparableState capture(ComparableState state) {
        try {
            return ComparableState.blocking(state);
        } catch (RuntimeException | StackOverflowError e) {
            Throwable cause = e instanceof UncheckedIOException unchecked ? unchecked.getCause() : e;
            return checksum -> {
                throw cause instanceof IOException failure ? failure : new IOException(cause);
            };
        }
    }

    /** Also returns the size that the state has. */
    JsonSize addTo(StateChecksum checksum) throws IOException {
        clear(root);
        HashingGenerator out = new HashingGenerator(json, root);
        json.writer().withAttribute(AddedFields.class, added).writeValue(out, state);
        List<StatePath> paths = new ArrayList<>();
        collect(root, paths);
        String fingerprint = " #" + Long.toHexString(fingerprint(paths));
        List<Part> parts = new ArrayList<>();
        addParts(root, fingerprint, parts);
        if (parts.size() > MAX_PARTS) {
            parts.sort(Comparator.comparingInt(Part::depth).thenComparing(Part::name));
        }
        for (Part part : parts.subList(0, Math.min(parts.size(), MAX_PARTS))) {
            checksum.part(part.name()).add(part.hash());
        }
        // This covers the parts beyond the limit, and a field that Jackson's annotations omit from one of two states.
        checksum.part("all fields" + fingerprint).add(out.total());
        return JsonSize.of(root);
    }

    private static void clear(StatePath path) {
        path.values = 0;
        path.bytes = 0;
        path.indexedObjects = 0;
        path.wholeElements = 0;
        path.isPresent = false;
        path.children().forEach(JsonChecksum::clear);
    }

    private static void collect(StatePath path, List<StatePath> paths) {
        if (path.isPresent) {
            paths.add(path);
            path.children().forEach(child -> collect(child, paths));
        }
    }

    private long fingerprint(List<StatePath> paths) {
        Set<JavaType> types = new HashSet<>(List.of(root.type));
        paths.stream().filter(StatePath::isUndeclaredSubclass).forEach(path -> types.add(path.type));
        long sum = 0;
        for (JavaType type : types) {
            sum += fingerprints.computeIfAbsent(
                    new VersionedType(type, added.pendingKey()), key -> FieldFingerprint.of(json, type, added));
        }
        return sum;
    }

    /** A container precedes its content, so that a missing key is reported as such, and not as a field of its value. */
    private static void addParts(StatePath path, String fingerprint, List<Part> parts) {
        String name = path.name.length() <= MAX_PATH_LENGTH
                ? path.name
                : Long.toHexString(Hashes.of(path.name)) + "..."
                        + path.name.substring(path.name.length() - MAX_PATH_LENGTH);
        if (path.values != 0 && !name.isEmpty()) {
            parts.add(new Part(path.isRepeated ? name + fingerprint : name, path.depth, path.values));
        }
        for (StatePath child : path.children()) {
            if (child.isPresent) {
                addParts(child, fingerprint, parts);
            }
        }
        if (path.wholeElements != 0) {
            parts.add(new Part(name + "{*}" + fingerprint, path.depth + 1, path.wholeElements));
        }
    }
}
