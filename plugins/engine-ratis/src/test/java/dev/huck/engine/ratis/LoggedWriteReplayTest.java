package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.ProgramCluster.filesEndingIn;
import static dev.huck.raft.api.Arity.arity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A logged write has the same outcome in every replay, or the node stops. These machines have no schema. */
@Tag("ci")
class LoggedWriteReplayTest {
    private static final VersionRange BOTH = new VersionRange(1, 2);
    private static final VersionRange SECOND = new VersionRange(2, 2);

    private static final class Counter implements Machine {
        private final VersionRange versions;
        private final CommandTable commands;
        private long count;

        Counter(VersionRange versions, BiConsumer<Counter, CommandTable.Builder> declare) {
            this.versions = versions;
            CommandTable.Builder table = CommandTable.builder()
                    .read("count", arity(0), (context, command, reply) -> reply.text(Long.toString(count)));
            declare.accept(this, table);
            commands = table.build();
        }

        void add(WriteContext context, Command command, Reply reply) {
            reply.integer(count += command.integer(0));
        }

        @Override
        public void command(Applier applier, Command command) {
            commands.dispatch(applier, command);
        }

        @Override
        public VersionRange versions() {
            return versions;
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    private static Supplier<Machine> adding(String name, VersionRange versions) {
        return () -> new Counter(versions, (counter, table) -> table.write(name, arity(1), counter::add));
    }

    private static Supplier<Machine> addingAtMost(long limit) {
        return () -> new Counter(
                VersionRange.ONE,
                (counter, table) -> table.write("add", arity(1), (context, command, reply) -> {
                    if (command.integer(0) > limit) {
                        throw new CommandException("TOOMUCH at most " + limit);
                    }
                    counter.add(context, command, reply);
                }));
    }

    /** Has retired "add" in favour of "plus". */
    private static Machine retiring() {
        return new Counter(
                BOTH,
                (counter, table) -> table.retired("add", arity(1), counter::add).write("plus", arity(1), counter::add));
    }

    @Nested
    final class OnHuck extends Cases {
        OnHuck() {
            super("raft");
        }
    }

    @Nested
    @Tag("long")
    final class OnRatis extends Cases {
        OnRatis() {
            super("ratis");
        }
    }

    abstract static class Cases {
        private final String engine;
        private ProgramCluster cluster;
        private Path folder;

        Cases(String engine) {
            this.engine = engine;
        }

        @BeforeEach
        void create(@TempDir Path temporary) {
            folder = temporary;
            cluster = new ProgramCluster(engine, folder.resolve("cluster"));
        }

        @AfterEach
        void close() {
            cluster.close();
        }

        private void assertRefused(int node, Supplier<Machine> program, String... parts) {
            String message = assertThrows(HuckException.StartFailed.class, () -> {
                        cluster.start(node, program);
                        cluster.readOwnState(node, "count");
                    })
                    .getMessage();
            assertTrue(Stream.of(parts).allMatch(message::contains), message);
        }

        private void deleteOutcomes() throws IOException {
            cluster.stop(0);
            List<Path> files = filesEndingIn(cluster.directory(0), "node.outcomes");
            assertEquals(1, files.size());
            Files.delete(files.get(0));
        }

        @Test
        void programThatLacksALoggedCommandStopsEvenWithoutRecordedOutcomes() throws IOException {
            cluster.start(0, adding("add", VersionRange.ONE));
            cluster.send(0, "add", 2);
            deleteOutcomes();
            assertRefused(
                    0,
                    adding("plus", VersionRange.ONE),
                    "can't read the command 'add' at position",
                    "previous program");
            cluster.start(0, adding("add", VersionRange.ONE));
            assertEquals("2", cluster.readOwnState(0, "count"));
        }

        @ParameterizedTest
        @ValueSource(strings = {"default", "other"})
        void refusedProgramDoesNotRaiseTheVersion(String group) {
            cluster.start(0, adding("add", VersionRange.ONE));
            cluster.send(0, "raft", "group", "create", "other", "replicas", 1).orThrow();
            assertEquals(2, sendTo(group, "add", 2).asLong());
            Supplier<Machine> slowToRefuse = () -> new Counter(
                    BOTH,
                    (counter, table) -> table.write("add", arity(1), (context, command, reply) -> {
                        // A long replay, during which the node is elected and could raise the version.
                        long end = System.nanoTime() + 1_500_000_000L;
                        ProgramCluster.await(() -> System.nanoTime() - end > 0);
                        throw new CommandException("TOOMUCH");
                    }));
            cluster.open(0, slowToRefuse, options -> {});
            assertTrue(cluster.awaitFailure(0).contains("was accepted when it was first applied"));
            cluster.start(0, adding("add", VersionRange.ONE));
            assertEquals("2", sendTo(group, "count").asString());
            cluster.start(0, adding("add", BOTH));
            cluster.awaitVersion(2);
        }

        private Result sendTo(String group, String name, Object... arguments) {
            try (Client client = cluster.node(0).groups().client(group)) {
                return client.send(name, arguments).toCompletableFuture().join();
            }
        }

        @Test
        void joiningNodeThatLacksALoggedCommandStops() {
            cluster.start(0, adding("add", VersionRange.ONE));
            cluster.send(0, "add", 2);
            cluster.open(1, adding("plus", VersionRange.ONE), options -> options.learner(true));
            assertTrue(cluster.awaitFailure(1).contains("can't read the command 'add'"));
            assertEquals("5", String.valueOf(cluster.send(0, "add", 3).asLong()));
        }

        @Test
        void changedOutcomeStopsTheNodeUntilTheOperatorAcceptsIt() throws IOException {
            cluster.start(0, addingAtMost(10));
            cluster.send(0, "add", 7);
            assertTrue(cluster.send(0, "add", 20).isError());
            assertRefused(0, addingAtMost(5), "'add' at position", "this program refuses it (TOOMUCH at most 5)");
            assertRefused(0, addingAtMost(30), "this program accepts it", "node.outcomes");
            cluster.start(0, addingAtMost(15));
            assertEquals("7", cluster.readOwnState(0, "count"));
            deleteOutcomes();
            cluster.start(0, addingAtMost(30));
            assertEquals("27", cluster.readOwnState(0, "count"));
        }

        @Test
        void refusedWriteStaysRefusedWhenTheProgramRefusesItSooner() {
            cluster.start(0, adding("add", VersionRange.ONE));
            cluster.send(0, "add", 7);
            assertTrue(cluster.send(0, "add", "seven").isError());
            cluster.start(
                    0,
                    () -> new Counter(
                            VersionRange.ONE,
                            (counter, table) -> table.write(
                                    "add", arity(1), counter::add, spec -> spec.check(command -> command.integer(0)))));
            assertEquals("7", cluster.readOwnState(0, "count"));
        }

        @Test
        void versionThatIsInUseCannotBeDropped() {
            cluster.start(0, adding("add", VersionRange.ONE));
            cluster.send(0, "add", 2);
            assertRefused(0, adding("add", SECOND), "version 1");
        }

        @Test
        void entriesOfADroppedVersionAreNeverReplayed() throws IOException {
            cluster.start(0, adding("add", VersionRange.ONE));
            cluster.send(0, "add", 2);
            cluster.start(0, adding("add", BOTH));
            cluster.awaitVersion(2);
            cluster.stop(0);
            try (Stream<Path> files = Files.walk(cluster.directory(0))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (file.getParent().toString().matches(".*/(snapshots|sm)")) {
                        Files.delete(file);
                    }
                }
            }
            // Ratis has purged those entries after the snapshot.
            assertRefused(
                    0, adding("add", SECOND), engine.equals("ratis") ? "the log begins with" : "has version 1, and");
        }

        @Test
        void afterRetiringNoNodeAndNoNewBackupNeedsTheOldEntries() throws IOException {
            Path backups = Files.createDirectory(folder.resolve("backups"));
            cluster.open(0, adding("add", VersionRange.ONE), options -> options.backupDirectory(backups));
            ProgramCluster.await(() -> filesEndingIn(backups, ".backup").size() == 1);
            cluster.send(0, "add", 2);

            cluster.open(0, LoggedWriteReplayTest::retiring, options -> options.backupDirectory(backups));
            cluster.awaitVersion(2);
            assertEquals(new Result.Error("ERR the command 'add' is retired"), cluster.send(0, "add", 1));
            ProgramCluster.await(() -> filesEndingIn(backups, ".backup").size() == 2);
            cluster.send(0, "plus", 10);

            cluster.start(0, adding("plus", SECOND));
            cluster.start(1, adding("plus", SECOND));
            assertEquals("12", cluster.readOwnState(1, "count"));
            try (ProgramCluster restored = new ProgramCluster(engine, folder.resolve("restored"))) {
                restored.open(0, adding("plus", SECOND), options -> options.restore(backups));
                assertEquals("12", restored.readOwnState(0, "count"));
            }
        }

        @Test
        void groupWhoseProgramLacksALoggedCommandStopsTheNodeAndIsNamed() {
            Supplier<Machine> home = adding("add", VersionRange.ONE);
            cluster.open(0, home, options -> options.kind("tally", adding("add", VersionRange.ONE)));
            cluster.awaitReady(0);
            cluster.node(0)
                    .groups()
                    .create("berlin", "tally", 1)
                    .toCompletableFuture()
                    .join();
            try (var berlin = cluster.node(0).groups().client("berlin")) {
                assertEquals(
                        2, berlin.send("add", 2).toCompletableFuture().join().asLong());
            }
            cluster.open(0, home, options -> options.kind("tally", adding("plus", VersionRange.ONE)));
            String message = cluster.awaitFailure(0);
            assertTrue(
                    message.startsWith("ERR in the group 'berlin', this program can't read the command 'add'"),
                    message);
        }
    }
}
