package dev.huck.bench.peers;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A library with the settings under which it is measured.
 *
 * @param settings the choices that the library's node class names; a missing setting has its default
 */
record LibrarySetup(BenchmarkedRaftLibrary library, Map<String, String> settings) {
    /** The setting that names the checkout whose build of Huck is measured instead of this one. */
    static final String BUILD = "build";

    private static final String HUCK_JAR = "(raft|log|transport)-.*\\.jar";

    LibrarySetup {
        settings = Map.copyOf(settings);
    }

    static LibrarySetup of(BenchmarkedRaftLibrary library) {
        return new LibrarySetup(library, Map.of());
    }

    String setting(String name, String fallback) {
        return settings.getOrDefault(name, fallback);
    }

    /** Returns the class path of a node: that of this JVM, but with the jars of Huck that the setting {@link #BUILD} names. */
    String classPath() throws IOException {
        String own = System.getProperty("java.class.path");
        String checkout = settings.get(BUILD);
        if (checkout == null) {
            return own;
        }
        try (Stream<Path> others = Files.list(jarFolder(Path.of(checkout)))) {
            return Stream.concat(
                            others.filter(LibrarySetup::isHuckJar),
                            Arrays.stream(own.split(File.pathSeparator))
                                    .map(Path::of)
                                    .filter(jar -> !isHuckJar(jar)))
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Returns the folder into which a checkout's {@code bin/huck-bench peers} builds. */
    static Path jarFolder(Path checkout) {
        return checkout.resolve(Path.of("bench", "peers", "target", "app", "lib"));
    }

    private static boolean isHuckJar(Path jar) {
        return jar.getFileName().toString().matches(HUCK_JAR);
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
