package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransportPackageLayersTest {
    private static final Path SOURCES = Path.of("src/main/java/dev/huck/transport/redcon");
    private static final Pattern IMPORTED =
            Pattern.compile("import (?:static )?dev\\.huck\\.transport\\.redcon\\.(\\w+)");
    private static final Map<String, Set<String>> LAYERS = Map.of(
            "io", Set.of(),
            "resp", Set.of("io"),
            "tls", Set.of("io"),
            "peer", Set.of("io", "tls"),
            "service", Set.of("io", "tls"),
            "client", Set.of("io", "resp"));

    @Test
    void clientServiceAndPeerPackagesDoNotImportEachOther() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Map.Entry<String, Set<String>> layer : LAYERS.entrySet()) {
            try (Stream<Path> sources = Files.list(SOURCES.resolve(layer.getKey()))) {
                for (Path source : sources.toList()) {
                    Matcher imported = IMPORTED.matcher(Files.readString(source));
                    while (imported.find()) {
                        if (!layer.getValue().contains(imported.group(1))) {
                            wrong.add(layer.getKey() + "/" + source.getFileName() + ": " + imported.group());
                        }
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
    }
}
