package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a program's custom options and defaults, and the command lines known from Uhaha. */
class HuckServerTest {
    private final List<String> set = new ArrayList<>();
    private final HuckServer server = HuckServer.of("ticket", EmptyMachine::new)
            .port(11001)
            .defaults(options -> options.durability(Durability.MEDIUM))
            .option("first", "number", "the first ticket (1)", value -> {
                if (!value.matches("\\d+")) {
                    throw new IllegalArgumentException("a number is needed");
                }
                set.add("first " + value);
            })
            .option("odd-only", "", "skip even numbers", value -> set.add("odd-only " + value));

    private ServerSettings arguments(String line) {
        return new ServerSettings(
                server, line.isEmpty() ? new String[0] : line.split(" "), Map.of("HUCK_ODD_ONLY", "no"));
    }

    private Options options(String line) {
        return arguments(line).options(List::of);
    }

    @Test
    void customOptionsAreAppliedBeforeTheNodeStarts() {
        arguments("--first 7").applyCustomOptions();
        assertEquals(List.of("first 7", "odd-only false"), set);
        set.clear();
        arguments("--odd-only -first=8").applyCustomOptions();
        assertEquals(List.of("first 8", "odd-only true"), set);
        UsageException refused =
                assertThrows(UsageException.class, () -> arguments("--first x").applyCustomOptions());
        assertEquals("--first 'x': a number is needed", refused.getMessage());
        assertTrue(new CommandLineSyntax(server).usage(List.of()).contains("--first=number"));
    }

    @Test
    void serverRejectsStateMachinesThatShadowBuiltInCommands() {
        assertTrue(options("").refusesHiddenCommands());
    }

    @Test
    void customOptionCannotReuseAnExistingName() {
        assertThrows(IllegalArgumentException.class, () -> server.option("port", "", "", value -> {}));
        assertThrows(IllegalArgumentException.class, () -> server.option("-x", "", "", value -> {}));
        for (String taken : List.of("nosync", "localtime", "help", "version", "jvm", "first")) {
            assertThrows(IllegalArgumentException.class, () -> server.option(taken, "", "", value -> {}), taken);
        }
    }

    @Test
    void customOptionsCanBeValidatedTogether() {
        server.check(() -> {
            if (set.size() < 2) {
                throw new IllegalArgumentException("--first is needed");
            }
        });
        arguments("--first 7").applyCustomOptions();
        set.clear();
        UsageException refused =
                assertThrows(UsageException.class, () -> arguments("").applyCustomOptions());
        assertEquals("--first is needed", refused.getMessage());
    }

    @Test
    void programDefaultsApplyUnlessTheUserOverridesThem() {
        assertEquals("127.0.0.1:11001", options("").address());
        assertEquals(Durability.MEDIUM, options("").durability());
        assertEquals(Durability.HIGH, options("--durability high").durability());
    }

    @ParameterizedTest
    @CsvSource({"'', ticket-data", "-n 1, ticket-data-1", "-n a/../b, ticket-data-a%2F..%2Fb", "-n 1 -d x, x"})
    void defaultDirectoryIncludesTheNodeId(String line, String directory) {
        assertEquals(Path.of(directory), options(line).directory());
    }

    @Test
    void forgottenIdDoesNotStartAnEmptyNode(@TempDir Path folder) throws IOException {
        // The program's name is the start of the default directory's path.
        HuckServer program = HuckServer.of(folder.resolve("ticket").toString(), () -> null);
        Function<String[], Options> parse = words -> new ServerSettings(program, words, Map.of()).options(List::of);
        Path first = Files.createDirectory(folder.resolve("ticket-data-1"));
        assertEquals(folder.resolve("ticket-data"), parse.apply(new String[0]).directory());

        Files.createFile(first.resolve("node"));
        String message = assertThrows(UsageException.class, () -> parse.apply(new String[0]))
                .getMessage();
        assertTrue(message.contains(first + ": to start that node, pass its id"), message);
        assertEquals(first, parse.apply(new String[] {"-n", "1"}).directory());
        assertEquals(Path.of("new"), parse.apply(new String[] {"-d", "new"}).directory());
    }

    @Test
    void commandLinesFromUhahasReadmeWork() {
        Options first = options("-n 1 -a :11001");
        assertEquals("127.0.0.1:11001", first.address());
        Options second = options("-n 2 -a :11002 -j :11001");
        assertEquals("127.0.0.1:11002", second.address());
        assertEquals(Optional.of("127.0.0.1:11001"), second.join());
        assertEquals(Optional.of("2"), second.id());
    }

    @Test
    void uhahaFlagsAreAcceptedAsAliases() {
        assertEquals(Durability.LOW, options("--nosync").durability());
        assertEquals(Durability.HIGH, options("-sync").durability());
        assertEquals(Consistency.LOW, options("--openreads --localtime").consistency());
        assertEquals(Redirect.TRY, options("--try-errors").redirect());
        assertTrue(options("-j :1 --nonvoter").learner());
        assertFalse(options("-j :1 --nonvoter=false").learner());
        assertEquals(Optional.of(Path.of("backup")), options("--restore backup").restore());
        assertTrue(arguments("--init-run-quit").isInitOnly());
        assertEquals(LogLevel.VERBOSE, arguments("-l verb").logLevel());
    }

    @Test
    void restoreCannotBeCombinedWithJoin() {
        UsageException refused = assertThrows(UsageException.class, () -> options("--restore backup -j :7000"));
        assertTrue(String.valueOf(refused.getMessage()).contains("new cluster"), refused.getMessage());
    }
}
