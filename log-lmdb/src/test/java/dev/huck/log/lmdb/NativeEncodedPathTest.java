package dev.huck.log.lmdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.KilledWriter;
import java.io.IOException;
import java.nio.charset.Charset;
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
class NativeEncodedPathTest {
    @TempDir
    private Path folder;

    private LogStore open;

    @BeforeEach
    void assumeUtf8Locale() {
        assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs a locale with UTF-8");
    }

    @Test
    void nativeCodeReceivesTheFileSystemsBytesInAnyCharset() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("d\u00e4t% \u4e16"));
        for (Charset charset : List.of(UTF_8, ISO_8859_1)) {
            String converted = NativeEncodedPath.of(directory, charset).getAbsolutePath();
            assertArrayEquals((directory + "/").getBytes(UTF_8), converted.getBytes(charset), charset.name());
        }
        String refused = assertThrows(IOException.class, () -> NativeEncodedPath.of(directory, US_ASCII))
                .getMessage();
        assertTrue(refused.contains("LANG=C.UTF-8"), refused);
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
