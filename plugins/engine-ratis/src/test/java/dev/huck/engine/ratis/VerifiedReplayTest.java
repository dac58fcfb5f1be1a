package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.BoxOffice.Program;
import dev.huck.harness.FileBackedCounter;
import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.node.AbstractNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A changed program does not change what earlier writes have done, if the machine's replay is verified. */
@Tag("long")
class VerifiedReplayTest {
    private static final String OTHER_RESULT = "had another result when it was first applied";
    private static final String OTHER_FEES = "left another value in 'fees'";

    static final class Total {
        long sum;
    }

    @Nested
    @SuppressWarnings("ReferenceEquality")
    final class OnHuck extends Cases {
        OnHuck() {
            super("raft");
        }

        @Test
        void damagedSnapshotOfACleanStopLeadsToAVerifiedReplay() throws IOException {
            sell();
            cluster.stop(0);
            Path snapshot = snapshots().get(0);
            Files.write(snapshot, new byte[(int) Files.size(snapshot)]);
            assertRefused(stricter, OTHER_RESULT);
            assertStartsWith(original, "[7, 150] 5");
        }

        @Test
        void rebuildFromBeforeTheStartIsVerified() throws IOException {
            sell();
            AtomicBoolean fails = new AtomicBoolean();
            cluster.start(0, () -> new ForwardingMachine(stricter.get()) {
                @Override
                public void command(Applier applier, Command command) {
                    if (applier.caller() == Caller.NONE && fails.getAndSet(false)) {
                        throw new OutOfMemoryError("a fault that calls for a rebuild");
                    }
                    super.command(applier, command);
                }
            });
            Path snapshot = snapshots().get(0);
            Files.write(snapshot, new byte[(int) Files.size(snapshot)]);
            fails.set(true);
            try (Client client = cluster.node(0).client()) {
                client.send("pay", "again").toCompletableFuture().join();
            }
            assertTrue(cluster.awaitFailure(0).contains(OTHER_RESULT));
            assertStartsWith(original, "[7, 150] 10");
        }

        @Test
        void archiveOfTwoProgramsIsRestoredByTheSecond() throws IOException {
            Path backups = startWithBackups();
            sell();
            cluster.open(0, dearer, options -> options.backupDirectory(backups));
            ProgramCluster.await(() -> files(backups, ".*\\.backup").size() == 2);
            cluster.send(0, "pay", "more");
            moveToEmptyCluster();
            cluster.open(0, dearer, options -> options.restore(backups));
            assertEquals("[7, 150] 15", cluster.readOwnState(0, "report"));
        }

        @Test
        void backupAfterARestartHasNoWriteOfTheNewProgram() throws IOException {
            Path backups = startWithBackups();
            sell();
            cluster.stop(0);
            String name = snapshots().get(snapshots().size() - 1).toString();
            long start = Long.parseLong(name.substring(name.lastIndexOf('-') + 1));
            cluster.open(0, dearer, options -> options.backupDirectory(backups));
            cluster.send(0, "pay", "more");
            ProgramCluster.await(() -> files(backups, ".*\\.backup").size() == 2);
            assertEquals(1, files(backups, ".*\\D0*" + start + "\\.backup").size());
        }

        @Test
        void restartLoopDoesNotFillTheBackupFolder() throws IOException {
            Path backups = startWithBackups();
            for (int count = 2; count <= 10; count++) {
                int expected = count;
                cluster.send(0, "pay", "again");
                cluster.open(0, original, options -> options.backupDirectory(backups));
                ProgramCluster.await(() -> files(backups, ".*\\.backup").size() == expected);
            }
            cluster.send(0, "pay", "again");
            cluster.stop(0);
            long start = System.nanoTime();
            Duration interval = Duration.ofMinutes(1);
            cluster.open(
                    0, original, options -> options.backupDirectory(backups).backupInterval(interval));
            ProgramCluster.await(() -> files(backups, ".*\\.backup").size() == 11);
            assertTrue(System.nanoTime() - start >= interval.toNanos() / 10);
        }

        @Test
        void previousProgramRepairsANodeAlthoughAnEarlierChangeHadNoVersion() {
            for (int node = 0; node < 3; node++) {
                cluster.start(node, original);
            }
            cluster.send(0, "pay", "five");
            cluster.readOwnState(1, "report");
            cluster.readOwnState(2, "report");
            for (int node = 0; node < 3; node++) {
                cluster.start(node, dearer);
            }
            cluster.stop(2);
            cluster.send(0, "pay", "ten");
            Program wrong = new Program(200, 20);
            cluster.open(2, wrong, options -> {});
            ProgramCluster.await(() -> wrong.writes().get() >= 2); // The second execution is that of the rebuild.
            cluster.start(2, dearer);
            assertEquals("[] 15", cluster.readOwnState(2, "report"));
        }

        @Test
        void rebuildDoesNotGoBackToAVersionThatTheProgramHasDropped() {
            for (int node = 0; node < 3; node++) {
                cluster.start(node, unverified(original, 1, 1));
            }
            cluster.send(0, "pay", "in version 1");
            for (int node = 0; node < 3; node++) {
                cluster.start(node, unverified(original, 1, 2));
            }
            cluster.awaitVersion(2);
            cluster.stop(2);
            cluster.send(0, "pay", "in version 2");
            Node wrong = cluster.open(2, unverified(dearer, 2, 2), options -> {});
            ProgramCluster.await(
                    () -> dearer.writes().get() >= 2 || wrong.status().role() == Role.SHUTDOWN);
            cluster.start(2, unverified(original, 2, 2));
            assertEquals("[] 10", cluster.readOwnState(2, "report"));
        }

        private static Supplier<Machine> unverified(Program program, int oldestVersion, int newestVersion) {
            return () -> new ForwardingMachine(program.get()) {
                @Override
                public boolean isReplayVerified() {
                    return false;
                }

                @Override
                public VersionRange versions() {
                    return new VersionRange(oldestVersion, newestVersion);
                }
            };
        }

        @Test
        void restoreOfAGroupMustRepeatItsState() throws IOException {
            Path backups = startWithBackups();
            cluster.send(0, "raft", "group", "create", "other", "replicas", 1).orThrow();
            ProgramCluster.await(() -> !files(backups, ".*other.*\\.backup").isEmpty());
            sendToGroup("pay", "once");
            sendToGroup("report");
            moveToEmptyCluster();
            assertRefused(dearer, options -> options.restore(backups), OTHER_FEES);
            cluster.open(0, original, options -> options.restore(backups));
            cluster.awaitReady(0);
            assertEquals("[] 5", sendToGroup("report").asString());
        }

        @Test
        void restartsKeepTheOldestSnapshotThatTheLogContinues() {
            sell();
            cluster.stop(0);
            Path oldest = snapshots().get(0);
            for (int restart = 0; restart < 3; restart++) {
                cluster.start(0, original);
                cluster.send(0, "pay", "again");
                cluster.stop(0);
            }
            assertEquals(3, snapshots().size());
            assertEquals(oldest, snapshots().get(0));
        }

        @Test
        void logOfANodeThatTakesSnapshotsOnlyWhenItStopsIsCompacted() {
            Path oldest = null;
            for (int restart = 0; restart < 3; restart++) {
                cluster.open(0, original, options -> options.logTailBytes(0));
                cluster.send(0, "pay", "x".repeat(70_000));
                cluster.stop(0);
                oldest = oldest == null ? snapshots().get(0) : oldest;
            }
            cluster.open(0, original, options -> options.logTailBytes(0));
            cluster.send(0, "pay", "x");
            cluster.stop(0);
            assertFalse(snapshots().contains(oldest), "the log no longer continues that snapshot");
            assertStartsWith(original, "[] 20");
        }

        @Test
        void nodesThatStopAtOnceKeepTheirState() {
            sell();
            cluster.start(1, original);
            cluster.start(2, original);
            cluster.send(0, "hold", 160);
            // The reply shows only that a majority has the write.
            cluster.readOwnState(1, "report");
            cluster.readOwnState(2, "report");
            cluster.close();
            for (int node = 0; node < 3; node++) {
                cluster.open(node, stricter, options -> {});
            }
            for (int node = 0; node < 3; node++) {
                assertEquals("[7, 150, 160] 5", cluster.readOwnState(node, "report"));
            }
            assertEquals(0, stricter.writes().get());
        }

        @Test
        void followerAppliesItsLogBeforeItStops() {
            // A leader without a majority steps down after an election timeout, and a stop waits no longer.
            Consumer<Options.Builder> longTimeouts = options ->
                    options.electionTimeoutMin(Duration.ofSeconds(20)).electionTimeoutMax(Duration.ofSeconds(30));
            for (int node = 0; node < 4; node++) {
                cluster.open(node, original, longTimeouts);
                cluster.awaitReady(node);
            }
            sell();
            cluster.stop(2);
            cluster.stop(3);
            Node follower = cluster.node(1);
            long before = cluster.node(0).status().lastIndex();
            try (Client client = cluster.node(0).client()) {
                CompletionStage<Result> held = client.send("hold", 160);
                ProgramCluster.await(() -> follower.status().lastIndex() > before);
                CompletableFuture<Void> stopped = CompletableFuture.runAsync(follower::close);
                cluster.open(2, original, longTimeouts);
                held.toCompletableFuture().join().orThrow();
                stopped.join();
            }
            cluster.open(1, stricter, longTimeouts);
            assertEquals("[7, 150, 160] 5", cluster.readOwnState(1, "report"));
            assertEquals(0, stricter.writes().get());
            // A clean stop of the leader would wait for a successor.
            List.of(0, 1, 2).forEach(this::kill);
        }

        @Test
        void nodeThatHasDifferedFromTheMajorityIsNotStoppedByItsOwnRecords() {
            sell();
            cluster.start(1, original);
            cluster.start(2, original);
            cluster.start(2, stricter);
            cluster.send(0, "hold", 160);
            // The second execution is that of the rebuild, after which the node has not been compared again.
            ProgramCluster.await(() -> stricter.writes().get() >= 2);
            kill(2);
            cluster.start(2, original);
            assertEquals("[7, 150, 160] 5", cluster.readOwnState(2, "report"));
        }

        @Test
        void replayIsNeitherSavedNorReadBeforeItsChecksumIsCompared() {
            cluster.start(0, original);
            for (int i = 0; i < 12; i++) {
                cluster.send(0, "pay", "x".repeat(900_000));
            }
            awaitChecksum();
            kill(0);
            CompletableFuture<Client> reader = new CompletableFuture<>();
            List<CompletionStage<Result>> reads = new CopyOnWriteArrayList<>();
            Supplier<Machine> readInItsReplay = () -> new ForwardingMachine(dearer.get()) {
                @Override
                public void command(Applier applier, Command command) {
                    if (command.name().equals("pay")) {
                        reads.add(reader.join().send(Consistency.LOW, Command.of("report")));
                    }
                    super.command(applier, command);
                }
            };
            reader.complete(cluster.open(0, readInItsReplay, options -> options.snapshotEveryBytes(1 << 20))
                    .client());
            assertTrue(cluster.awaitFailure(0).contains(OTHER_FEES));
            assertTrue(reads.get(0)
                    .handle((reply, stop) -> stop != null || reply.isError())
                    .toCompletableFuture()
                    .join());
            assertEquals(List.of(), snapshots());
            assertStartsWith(original, "[] 60");
        }
    }

    @Nested
    final class OnRatis extends Cases {
        OnRatis() {
            super("ratis");
        }
    }

    abstract static class Cases {
        final Program original = new Program(200, 5);
        final Program stricter = new Program(100, 5);
        final Program dearer = new Program(200, 10);
        private final String engine;
        ProgramCluster cluster;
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

        void sell() {
            if (cluster.node(0) == null) {
                cluster.start(0, original);
            }
            cluster.send(0, "hold", 7);
            cluster.send(0, "hold", 150);
            assertTrue(cluster.send(0, "hold", -1).isError());
            cluster.send(0, "pay", "once");
        }

        /** A checksum that took more than a millisecond last time follows the reply, but precedes the next batch. */
        void awaitChecksum() {
            cluster.send(0, "report");
        }

        void kill(int node) {
            ((AbstractNode) cluster.node(node)).asReplica().kill();
            cluster.stop(node);
        }

        void assertStartsWith(Supplier<Machine> program, String report) {
            cluster.start(0, program);
            assertEquals(report, cluster.readOwnState(0, "report"));
        }

        void assertRefused(Supplier<Machine> program, String... parts) {
            assertRefused(program, options -> {}, parts);
        }

        void assertRefused(Supplier<Machine> program, Consumer<Options.Builder> options, String... parts) {
            String message = assertThrows(HuckException.StartFailed.class, () -> {
                        cluster.open(0, program, options);
                        cluster.awaitReady(0);
                        cluster.readOwnState(0, "report");
                    })
                    .getMessage();
            assertTrue(Stream.of(parts).allMatch(message::contains), message);
            assertTrue(message.contains("Start the previous program again"), message);
            cluster.stop(0);
        }

        Path startWithBackups() throws IOException {
            Path backups = Files.createDirectory(folder.resolve("backups"));
            cluster.open(0, original, options -> options.backupDirectory(backups));
            cluster.awaitReady(0);
            ProgramCluster.await(() -> !files(backups, ".*\\.backup").isEmpty());
            return backups;
        }

        void moveToEmptyCluster() {
            cluster.close();
            cluster = new ProgramCluster(engine, folder.resolve("restored"));
        }

        List<Path> snapshots() {
            return files(cluster.directory(0), ".*/snapshots/\\d+-\\d+");
        }

        static List<Path> files(Path root, String pattern) {
            try (Stream<Path> files = Files.walk(root)) {
                return files.filter(file -> file.toString().matches(pattern))
                        .sorted()
                        .toList();
            } catch (IOException | UncheckedIOException e) {
                return List.of(); // A temporary file was renamed during the walk.
            }
        }

        @Test
        void startAfterACleanStopExecutesNoWriteAgain() {
            sell();
            Program changed = new Program(100, 10);
            assertStartsWith(changed, "[7, 150] 5");
            assertEquals(0, changed.writes().get());
            List<Path> before = snapshots();
            cluster.stop(0);
            assertEquals(before, snapshots(), "no write needs another snapshot");
        }

        @Test
        void cleanStopKeepsTimersAndSessions() {
            cluster.start(0, original);
            long session = cluster.send(0, "raft", "session", "open").asLong();
            Result held = cluster.send(0, "raft", "session", "do", session, 1, 1, "hold", 150);
            cluster.send(0, "holdLater", 8);
            cluster.start(0, stricter);
            assertEquals(held, cluster.send(0, "raft", "session", "do", session, 1, 1, "hold", 150));
            ProgramCluster.await(() -> cluster.readOwnState(0, "report").equals("[150, 8] 0"));
        }

        @Test
        void cleanStopSavesEveryGroup() {
            cluster.start(0, original);
            cluster.send(0, "raft", "group", "create", "other", "replicas", 1).orThrow();
            sendToGroup("pay", "once");
            cluster.start(0, dearer);
            assertEquals("[] 5", sendToGroup("report").asString());
        }

        Result sendToGroup(String name, Object... arguments) {
            try (Client client = cluster.node(0).groups().client("other")) {
                return client.send(name, arguments).toCompletableFuture().join().orThrow();
            }
        }

        @Test
        void stopWhoseSnapshotFailsLeadsToAVerifiedReplay() {
            cluster.start(0, () -> new ForwardingMachine(original.get()) {
                @Override
                public Snapshot snapshot() {
                    return out -> {
                        throw new IOException("No space left on device");
                    };
                }
            });
            sell();
            assertRefused(dearer, OTHER_FEES);
            assertStartsWith(original, "[7, 150] 5");
        }

        @Test
        void replayAfterACrashMustRepeatTheResultsAndTheStateButNotTheErrors() {
            sell();
            awaitChecksum();
            kill(0);
            assertRefused(stricter, "the command 'hold' at position", OTHER_RESULT);
            assertRefused(dearer, OTHER_FEES);
            Program reworded = new Program(200, 5, "SEAT is negative", new AtomicInteger());
            assertStartsWith(reworded, "[7, 150] 5");
            assertEquals(4, reworded.writes().get());
        }

        @Test
        void timerWithAnotherResultStopsTheReplay() {
            cluster.start(0, original);
            cluster.send(0, "checkLater", 150);
            ProgramCluster.await(() -> original.writes().get() == 1);
            awaitChecksum();
            kill(0);
            assertRefused(stricter, "the command 'check' at position", OTHER_RESULT);
        }

        @Test
        void stateWithoutAChecksumIsReplayedByItsResults() {
            sell();
            kill(0);
            assertStartsWith(
                    () -> new ForwardingMachine(original.get()) {
                        @Override
                        public Optional<ComparableState> comparableState() {
                            throw new IllegalStateException("no checksum");
                        }
                    },
                    "[7, 150] 5");
        }

        @Test
        void stateOnDiskIsCommittedAfterItsLastWrite() {
            cluster.start(0, () -> verified(new FileBackedCounter()));
            cluster.send(0, "incr");
            cluster.send(0, "get");
            kill(0);
            FileBackedCounter restarted = new FileBackedCounter();
            cluster.start(0, () -> verified(restarted));
            assertEquals(1, cluster.send(0, "get").asLong());
            assertEquals(0, restarted.calls("incr"));
        }

        private static Machine verified(Machine machine) {
            return new ForwardingMachine(machine) {
                @Override
                public boolean isReplayVerified() {
                    return true;
                }
            };
        }

        @Test
        void newNodeOfAJsonMachineExecutesNoEarlierWrite() {
            cluster.start(0, adding(1));
            cluster.send(0, "add");
            cluster.start(1, adding(2));
            assertEquals("1", cluster.readOwnState(1, "sum"));
        }

        private static Supplier<Machine> adding(int amount) {
            return () -> Machines.json(
                    new Total(),
                    commands -> commands.write("add", (total, context, command) -> total.sum += amount)
                            .read("sum", (total, context, command) -> Long.toString(total.sum)));
        }

        @Test
        void restoreMustRepeatTheResultsAndTheState() throws IOException {
            Path backups = startWithBackups();
            sell();
            awaitChecksum();
            long next = cluster.node(0).status().appliedIndex() + 1;
            cluster.send(0, "pay", "twice");
            moveToEmptyCluster();
            assertRefused(stricter, options -> options.restore(backups), OTHER_RESULT);
            assertRefused(dearer, options -> options.restore(backups), OTHER_FEES);
            Consumer<Options.Builder> earlier =
                    options -> options.restore(backups).restoreBefore(new RestorePoint.Position(next, 0));
            assertRefused(dearer, earlier, OTHER_FEES);
            cluster.open(0, original, earlier);
            assertEquals("[7, 150] 5", cluster.readOwnState(0, "report"));
        }
    }
}
