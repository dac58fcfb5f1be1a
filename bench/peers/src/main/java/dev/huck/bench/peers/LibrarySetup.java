package dev.huck.bench.peers;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A library with the settings under which it is measured.
 *
 * @param settings the choices that the library's node class names; a missing setting has its default
 */
record LibrarySetup(BenchmarkedRaftLibrary library, Map<String, String> settings) {
    LibrarySetup {
        settings = Map.copyOf(settings);
    }

    static LibrarySetup of(BenchmarkedRaftLibrary library) {
        return new LibrarySetup(library, Map.of());
    }

    String setting(String name, String fallback) {
        return settings.getOrDefault(name, fallback);
    }

    /** Returns the name in a table of results, such as {@code sofajraft (batch 32)}. */
    @Override
    public String toString() {
        return settings.isEmpty()
                ? library.toString()
                : new TreeMap<>(settings)
                        .entrySet().stream()
                                .map(setting -> setting.getKey() + " " + setting.getValue())
                                .collect(Collectors.joining(", ", library + " (", ")"));
    }
}
