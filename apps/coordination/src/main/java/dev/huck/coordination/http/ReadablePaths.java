package dev.huck.coordination.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.common.Glob;
import java.util.List;
import java.util.stream.Stream;

/** Tells the status page where a user with limited key patterns has something to see. */
final class ReadablePaths {
    private final List<byte[]> patterns;

    ReadablePaths(List<byte[]> patterns) {
        this.patterns = patterns;
    }

    /** Whether the user may list all paths with a prefix. */
    boolean coversPrefix(String prefix) {
        return globs().anyMatch(glob -> glob.matchesAllWithPrefix(prefix.getBytes(UTF_8)));
    }

    /** Whether the user may run {@code LS} for a path. */
    boolean coversSubtree(String path) {
        return path.equals("/") ? coversPrefix(path) : covers(path) && coversPrefix(path + "/");
    }

    private boolean covers(String path) {
        return globs().anyMatch(glob -> glob.matches(path.getBytes(UTF_8)));
    }

    /** Returns the shortest prefixes that the user may list, among those that begin with a text. */
    List<String> prefixes(String start) {
        List<String> all = beginnings(start).filter(this::coversPrefix).toList();
        return all.stream()
                .filter(prefix -> all.stream().noneMatch(other -> !other.equals(prefix) && prefix.startsWith(other)))
                .toList();
    }

    /** Returns the readable paths that the patterns name, among those that begin with a text. */
    List<String> paths(String start) {
        return beginnings(start)
                .map(path -> path.endsWith("/") ? path.substring(0, path.length() - 1) : path)
                .filter(path -> path.startsWith(start) && covers(path))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the text of each pattern before its first wildcard, in order. */
    private Stream<String> beginnings(String start) {
        return globs().map(glob -> new String(glob.unescapedPrefix(), UTF_8))
                .filter(text -> text.startsWith(start))
                .distinct()
                .sorted();
    }

    private Stream<Glob> globs() {
        return patterns.stream().map(Glob::new);
    }
}
