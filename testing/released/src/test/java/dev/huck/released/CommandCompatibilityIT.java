package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every server still has its released commands and subcommands. */
@Tag("ci")
class CommandCompatibilityIT {
    /** The position of the subcommands in an element of the reply to COMMAND. */
    private static final int SUBCOMMANDS = 9;

    @TempDir
    Path folder;

    static Stream<String> servers() {
        return RecordedReleaseFiles.having("commands").stream()
                .flatMap(release -> release.files("commands").stream())
                .map(RecordedReleaseFiles::baseName)
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("servers")
    void commandsAcceptTheirReleasedArities(String server) throws Exception {
        Map<String, Long> arities = new TreeMap<>();
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of("--backend", "memory"))) {
            collect((List<?>) node.launcher(server).start().ask("COMMAND"), arities);
        }
        String file = "commands/" + server + ".txt";
        for (RecordedReleaseFiles release : RecordedReleaseFiles.all()) {
            for (String line : release.has(file) ? release.lines(file) : List.<String>of()) {
                String name = line.split(" ")[0];
                long released = Long.parseLong(line.split(" ")[1]);
                Long current = arities.get(name);
                // A negative arity is a minimum.
                assertTrue(
                        current != null && (current == released || (current < 0 && -current <= Math.abs(released))),
                        () -> name + " had the arity " + released + " in " + release + ", and has " + current);
            }
        }
    }

    private static void collect(List<?> commands, Map<String, Long> arities) {
        for (Object element : commands) {
            List<?> command = (List<?>) element;
            arities.put((String) command.get(0), (Long) command.get(1));
            if (command.size() > SUBCOMMANDS) {
                collect((List<?>) command.get(SUBCOMMANDS), arities);
            }
        }
    }
}
