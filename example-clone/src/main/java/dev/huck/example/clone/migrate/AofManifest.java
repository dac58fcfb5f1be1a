package dev.huck.example.clone.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.example.clone.rdb.RdbException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the manifest in which Redis 7.0 and later list their append-only files. A line consists of pairs, such as
 * {@code file appendonly.aof.1.base.rdb seq 1 type b}.
 */
final class AofManifest {
    static final String SUFFIX = ".manifest";

    private static final Pattern PAIR = Pattern.compile("(\\S+) +(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|(\\S+))");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|(.))");

    private AofManifest() {}

    /** Returns the files in the order in which Redis loads them: the base, then the increments. */
    static List<Path> files(Path manifest) throws IOException {
        List<Path> files = new ArrayList<>();
        boolean hasBase = false;
        for (String line : Files.readAllLines(manifest, ISO_8859_1)) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Map<String, String> fields = fields(line);
            String name = fields.getOrDefault("file", "");
            String type = fields.getOrDefault("type", "");
            if (!name.matches("[^/\\\\\\x00]+") || !type.matches(hasBase ? "[ih]" : "[bih]")) {
                throw RdbException.damaged("a line that does not name an append-only file of its folder");
            } else if (type.equals("b")) {
                hasBase = true;
                files.add(0, manifest.resolveSibling(name));
            } else if (type.equals("i")) { // A file of the type h is history, which a rewrite has replaced.
                files.add(manifest.resolveSibling(name));
            }
        }
        if (files.isEmpty()) {
            throw RdbException.damaged("it lists no file");
        }
        return files;
    }

    private static Map<String, String> fields(String line) {
        Map<String, String> fields = new HashMap<>();
        for (Matcher pair = PAIR.matcher(line); pair.find(); ) {
            String bytes = pair.group(2) == null ? pair.group(3) : unescaped(pair.group(2));
            fields.put(pair.group(1), new String(bytes.getBytes(ISO_8859_1), UTF_8));
        }
        return fields;
    }

    private static String unescaped(String quoted) {
        return ESCAPE.matcher(quoted)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) == null
                                ? escape.group(2)
                                : Character.toString(Integer.parseInt(escape.group(1), 16))));
    }
}
