package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks in the main sources that a wrapper loses nothing, and that the bundled servers have no hook that others lack. */
class MachineCapabilitiesTest {
    private static final Path PROJECT = Path.of(System.getProperty("huck.home"));
    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
    private static final Pattern INTERNAL_TYPE = Pattern.compile("dev\\.huck\\.raft\\.api\\.internal\\.[A-Z]\\w*");

    private static final String CAPABILITY = "(?:SchemaAware|TimerOutcomes|DroppedTickHandler|DiskState|RecreationAware"
            + "|LeaseAware|UnescapedErrors|RedisHooks)";

    /** The implementation of a typed service is no state machine, so its type may be tested. */
    private static final Pattern TYPE_TEST =
            Pattern.compile("(?:[mM]achine|[sS]harding|[pP]rototype)(?:\\(\\))?\\s+instanceof"
                    + "|(?<!implementation )instanceof\\s+(?:" + CAPABILITY + "|\\w*Machine)\\b"
                    + "|\\(" + CAPABILITY + "\\) \\w");

    @Test
    void noCodeTestsTheTypeOfAStateMachine() throws IOException {
        assertEquals(List.of(), find(TYPE_TEST, module -> true, text -> true), "use Machine.capability");
    }

    @Test
    void patternFindsTestsOfKnownAndOfNewCapabilities() {
        for (String code : List.of(
                "first instanceof DiskState state", "context.machine() instanceof Novel", "(LeaseAware) home")) {
            assertTrue(TYPE_TEST.matcher(code).find(), code);
        }
        assertFalse(TYPE_TEST.matcher("event instanceof MachineFailed").find());
    }

    @Test
    void noBundledServerUsesAnInternalInterface() throws IOException {
        Predicate<String> isServer = module -> module.startsWith("example") || module.equals("apps/coordination");
        assertFalse(find(INTERNAL_TYPE, isServer, name -> true).isEmpty(), "the servers' sources were not found");
        assertEquals(
                List.of(),
                find(INTERNAL_TYPE, isServer, MachineCapabilitiesTest::isInterface),
                "move the hook into the API");
    }

    private static boolean isInterface(String name) {
        try {
            return Class.forName(name).isInterface();
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the file and the text of each match in some modules. */
    private static List<String> find(Pattern pattern, Predicate<String> modules, Predicate<String> texts)
            throws IOException {
        List<Path> folders = MODULE.matcher(Files.readString(PROJECT.resolve("pom.xml")))
                .results()
                .map(module -> module.group(1))
                .filter(modules)
                .map(module -> PROJECT.resolve(module).resolve("src/main/java"))
                .filter(Files::isDirectory)
                .toList();
        assertTrue(folders.size() > 2, "only " + folders + " were found");
        List<String> found = new ArrayList<>();
        for (Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    pattern.matcher(Files.readString(file))
                            .results()
                            .map(MatchResult::group)
                            .filter(texts)
                            .forEach(text -> found.add(file.getFileName() + ": " + text));
                }
            }
        }
        return found;
    }
}
