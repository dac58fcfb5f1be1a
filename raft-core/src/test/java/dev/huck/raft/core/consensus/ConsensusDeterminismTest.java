package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.testing.EngineSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the sources of the consensus core: it gets time, randomness and disk results as inputs, and must not access
 * them directly.
 */
class ConsensusDeterminismTest {
    /** The packages of the consensus core and of the data types that it uses. */
    private static final List<String> PACKAGES =
            List.of("raft/core/consensus", "runtime/cluster", "runtime/entry", "runtime/message");

    private static final Pattern NONDETERMINISTIC_CALLS = Pattern.compile(
            "System\\.(nanoTime|currentTimeMillis)|Instant\\.now|new Random\\(|ThreadLocalRandom|SecureRandom|\\bThread\\b"
                    + "|java\\.(io|net|nio\\.file|nio\\.channels)\\.|java\\.util\\.concurrent|org\\.slf4j"
                    + "|synchronized|volatile|identityHashCode|IdentityHashMap|\\.hashCode\\(\\)");
    /**
     * Collections with an unspecified iteration order. Only a {@code HashSet} of longs is allowed, for {@code contains}
     * and similar calls.
     */
    private static final Pattern UNORDERED = Pattern.compile("new HashMap|Set\\.of\\(|Map\\.of\\(");

    @Test
    void consensusCoreUsesNoClocksThreadsIoOrUnorderedCollections() throws IOException {
        assertEquals(List.of(), violations(NONDETERMINISTIC_CALLS));
        assertEquals(List.of(), violations(UNORDERED));
    }

    private static List<String> violations(Pattern pattern) throws IOException {
        List<String> violations = new ArrayList<>();
        for (String name : PACKAGES) {
            Path folder = EngineSources.find("dev/huck/" + name).orElseThrow();
            List<Path> sources;
            try (Stream<Path> files = Files.list(folder)) {
                sources = files.filter(f -> f.toString().endsWith(".java"))
                        .sorted()
                        .toList();
            }
            assertTrue(sources.size() > 3, "the sources of " + name + " are not at " + folder.toAbsolutePath());
            for (Path source : sources) {
                List<String> lines = Files.readAllLines(source);
                for (int i = 0; i < lines.size(); i++) {
                    String code = lines.get(i).replaceFirst("^\\s*(\\*|//|/\\*).*", "");
                    if (pattern.matcher(code).find()) {
                        violations.add(source.getFileName() + ":" + (i + 1) + " " + code.strip());
                    }
                }
            }
        }
        return violations;
    }
}
