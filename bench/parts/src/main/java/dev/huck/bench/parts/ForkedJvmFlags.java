package dev.huck.bench.parts;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The flags that JMH's forked JVMs need in addition to the flags of this JVM. */
final class ForkedJvmFlags {
    private static final String CHRONICLE = "META-INF/chronicle-jvm.args";

    private ForkedJvmFlags() {}

    static String[] all() throws IOException {
        List<String> flags = new ArrayList<>(List.of("--enable-native-access=ALL-UNNAMED"));
        try (InputStream in = ClassLoader.getSystemResourceAsStream(CHRONICLE)) {
            if (in == null) {
                throw new FileNotFoundException(CHRONICLE + " is not on the class path");
            }
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("--"))
                    .map(line -> line.replaceFirst(" ", "=").replace("chronicle.core", "ALL-UNNAMED"))
                    .forEach(flags::add);
        }
        return flags.toArray(String[]::new);
    }
}
