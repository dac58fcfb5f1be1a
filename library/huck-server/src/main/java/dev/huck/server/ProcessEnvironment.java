package dev.huck.server;

import java.nio.charset.Charset;
import java.util.Map;
import java.util.stream.Collectors;

/** The environment variables of this process. */
final class ProcessEnvironment {
    private ProcessEnvironment() {}

    static Map<String, String> variables() {
        Charset nativeCharset = Charset.forName(
                System.getProperty("native.encoding", Charset.defaultCharset().name()));
        return Runtime.version().feature() > 17
                ? System.getenv()
                : redecode(System.getenv(), Charset.defaultCharset(), nativeCharset);
    }

    /**
     * Decodes the environment variables again with the operating system's charset. Up to Java 17, the JVM decodes them
     * with the charset of {@code -Dfile.encoding}.
     *
     * @param read the variables as decoded by Java
     * @param usedCharset the charset that Java used
     * @param nativeCharset the operating system's charset
     */
    static Map<String, String> redecode(Map<String, String> read, Charset usedCharset, Charset nativeCharset) {
        return usedCharset.equals(nativeCharset)
                ? read
                : read.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                each -> new String(each.getValue().getBytes(usedCharset), nativeCharset)));
    }
}
