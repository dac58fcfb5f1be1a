package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.KilledWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests log directories whose names contain non-ASCII characters. */
@Tag("ci")
class NonAsciiPathTest {
    @TempDir
    private Path folder;

    private LogStore open;

    @BeforeEach
    void assumeUtf8Locale() {
        assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs a locale with UTF-8");
    }

    @Test
    void processWithAnotherFileEncodingOpensTheSameLog() throws Exception {
        Path directory = folder.resolve("d\u00e4ta/log");
        LmdbLogStoreProvider provider = new LmdbLogStoreProvider();
        new KilledWriter(provider, directory, Durability.HIGH, List.of("-Dfile.encoding=ISO-8859-1"), 7)
                .run(
                        level -> {
                            open = provider.open(directory, level);
                            return open;
                        },
                        () -> open.close(),
                        3,
                        () -> {});
        open.close();
        try (Stream<Path> folders = Files.list(folder)) {
            assertEquals(
                    List.of("d\u00e4ta"),
                    folders.filter(Files::isDirectory)
                            .map(path -> path.getFileName().toString())
                            .toList());
        }
    }
}
