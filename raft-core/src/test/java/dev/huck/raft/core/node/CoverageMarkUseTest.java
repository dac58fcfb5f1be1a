package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.core.testing.EngineSources;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.coverage.CoverageRecorder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CoverageMarkUseTest {
    private static final Pattern USE = Pattern.compile("(?m)^\\s*CoverageMark\\.(\\w+)\\s*\\.reach(If)?\\(");

    /** A mark at two places would count as reached although one of them is never tested. */
    @Test
    void everyMarkIsUsedAtExactlyOnePlace() throws IOException {
        Map<String, Integer> uses = new TreeMap<>();
        Arrays.stream(CoverageMark.values()).forEach(mark -> uses.put(mark.name(), 0));
        for (Path source : EngineSources.files()) {
            USE.matcher(Files.readString(source)).results().forEach(use -> uses.merge(use.group(1), 1, Integer::sum));
        }
        uses.values().removeIf(count -> count == 1);
        assertEquals(Map.of(), uses);
    }

    @Test
    void markDoesNothingWithoutTheSimulator() throws Exception {
        URL[] engine = {CoverageMark.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader alone = new URLClassLoader(engine, null)) {
            Class<?> marks = alone.loadClass(CoverageMark.class.getName());
            Runnable reach =
                    () -> assertDoesNotThrow(() -> marks.getMethod("reach").invoke(marks.getEnumConstants()[0]));
            Class<?> recorder = alone.loadClass(CoverageRecorder.class.getName());
            assertEquals(Set.of(), recorder.getMethod("record", Runnable.class).invoke(null, reach));
        }
    }
}
