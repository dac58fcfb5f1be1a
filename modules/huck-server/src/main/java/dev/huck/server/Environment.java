package dev.huck.server;

import java.nio.charset.Charset;
import java.util.Map;
import java.util.stream.Collectors;

/** The environment variables of this process. */
final class Environment {
    private Environment() {}

    static Map<String, String> variables() {
        Charset natively = Charset.forName(
                System.getProperty("native.encoding", Charset.defaultCharset().name()));
        return Runtime.version().feature() > 17
                ? System.getenv()
                : asTheSystemHasThem(System.getenv(), Charset.defaultCharset(), natively);
    }

    /**
     * Decodes the environment variables again with the operating system's charset. Up to Java 17, the JVM decodes them
     * with the charset of {@code -Dfile.encoding}.
     *
     * @param read the variables as decoded by Java
     * @param in the charset that Java used
     * @param natively the operating system's charset
     */
    static Map<String, String> asTheSystemHasThem(Map<String, String> read, Charset in, Charset natively) {
        return in.equals(natively)
                ? read
                : read.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                each -> new String(each.getValue().getBytes(in), natively)));
    }
}
