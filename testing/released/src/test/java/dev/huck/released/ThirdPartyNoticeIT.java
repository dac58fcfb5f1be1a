package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RepositoryPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file NOTICE gives a licence for every library in the packages and in the container image. */
@Tag("ci")
class ThirdPartyNoticeIT {
    private static final Pattern ENTRY = Pattern.compile("(?m)^(\\S+)\\* +(\\S+\\.txt) ");

    @ParameterizedTest
    @ValueSource(strings = {"example-clone", "apps/huck-log", "apps/coordination"})
    void everyLibraryOfAProgramHasALicenceText(String module) throws IOException {
        List<MatchResult> entries = ENTRY.matcher(Files.readString(RepositoryPaths.resolve("NOTICE")))
                .results()
                .toList();
        for (MatchResult entry : entries) {
            assertTrue(Files.size(RepositoryPaths.resolve("deploy/licenses/" + entry.group(2))) > 500, entry.group());
        }
        List<String> libraries;
        try (Stream<Path> jars = Files.list(RepositoryPaths.resolve(module + "/target/app/lib"))) {
            libraries = jars.filter(jar -> !isHucks(jar))
                    .map(jar -> jar.getFileName().toString())
                    .toList();
        }
        assertTrue(libraries.size() > 3, libraries::toString);
        assertEquals(
                List.of(),
                libraries.stream()
                        .filter(jar -> entries.stream().noneMatch(entry -> jar.startsWith(entry.group(1))))
                        .toList(),
                "add these libraries to NOTICE");
    }

    private static boolean isHucks(Path jar) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.getEntry("dev/huck/") != null;
        } catch (IOException e) {
            throw new AssertionError(jar + " is not a jar", e);
        }
    }
}
