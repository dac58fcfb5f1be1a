package dev.huck.system.launch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RepositoryPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the clone's jars do not include the optional Ratis engine. */
@Tag("ci")
class WithoutRatisIT {
    @Test
    void cloneJarsContainNoRatisClasses() throws IOException {
        List<Path> jars;
        try (Stream<Path> files = Files.list(RepositoryPaths.resolve("example-clone/target/app/lib"))) {
            jars = files.toList();
        }
        assertFalse(jars.isEmpty());
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                assertTrue(zip.stream().noneMatch(entry -> entry.getName().contains("/ratis/")), jar + " has Ratis");
            }
        }
    }
}
