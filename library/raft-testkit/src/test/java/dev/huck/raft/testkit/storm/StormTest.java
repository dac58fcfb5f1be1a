package dev.huck.raft.testkit.storm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.common.MachineWrappers;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.io.DataInput;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("ci")
class StormTest {
    /** A correct state machine that counts words. */
    static class WordCountMachine implements Machine {
        final Map<String, Long> counts = new TreeMap<>();

        @Override
        public void command(Applier applier, Command command) {
            switch (command.name()) {
                case "add" -> applier.write(context -> counts.merge(command.string(0), 1L, Long::sum), Reply::integer);
                case "top" -> applier.read(context -> counts.size(), (reply, size) -> reply.integer(size));
                case "dump" ->
                    applier.write(context -> List.copyOf(counts.keySet()), (reply, words) -> {
                        reply.array(words.size());
                        words.forEach(reply::text);
                    });
                default -> throw CommandException.unknown(command);
            }
        }

        @Override
        public Snapshot snapshot() {
            Map<String, Long> captured = new TreeMap<>(counts);
            return out -> {
                out.writeInt(captured.size());
                for (Map.Entry<String, Long> each : captured.entrySet()) {
                    out.writeUTF(each.getKey());
                    out.writeLong(each.getValue());
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                counts.put(in.readUTF(), in.readLong());
            }
        }
    }

    static Command words(RandomGenerator random) {
        int kind = random.nextInt(10);
        return kind == 0
                ? Command.of("dump")
                : kind < 4 ? Command.of("top") : Command.of("add", "w" + random.nextInt(9));
    }

    @Test
    void deterministicStateMachinePassesTheStorm() {
        Storm.of(WordCountMachine::new).commands(StormTest::words).seeds(20).run();
    }

    private static final class HidingWrapper extends WordCountMachine {
        HidingWrapper() {
            MachineWrappers.requireVisible(new ForwardingMachine(new WordCountMachine()) {});
        }
    }

    @Test
    void wrapperThatHidesAMachineIsNamedInTheFailure() {
        StormFailure failure = assertThrows(
                StormFailure.class,
                Storm.of(HidingWrapper::new).commands(StormTest::words).seeds(1)::run);
        assertTrue(String.valueOf(failure.getMessage()).contains("$HidingWrapper hides the"), failure.getMessage());
    }

    /** A client program that increments the count of its own word, and so knows which replies are possible. */
    private static final class CountingProgram implements StormProgram {
        private final boolean assumesNoReplyIsLost;
        private long count;
        private boolean finishes;
        private boolean isFinished;

        CountingProgram(boolean assumesNoReplyIsLost) {
            this.assumesNoReplyIsLost = assumesNoReplyIsLost;
        }

        @Override
        public Command next(int connection, long nanos) {
            return Command.of("add", "mine");
        }

        @Override
        public void answered(int connection, Command command, @Nullable String answer, long nanos) {
            long next = Long.parseLong(String.valueOf(answer));
            if (assumesNoReplyIsLost ? next != count + 1 : next <= count) {
                throw new AssertionError(next + " comes after " + count);
            }
            count = next;
            isFinished = finishes;
        }

        @Override
        public void unanswered(int connection, Command command) {}

        @Override
        public void finish() {
            finishes = true;
        }

        @Override
        public boolean isFinished() {
            return isFinished;
        }
    }

    @Test
    void clientProgramWithCorrectExpectationsPassesTheStorm() {
        Storm.of(WordCountMachine::new)
                .programs(random -> List.of(new CountingProgram(false)))
                .seeds(10)
                .run();
    }

    @Test
    void programsOfASingleSeedAreMadeOnce() {
        List<StormProgram> made = new ArrayList<>();
        Storm.of(WordCountMachine::new)
                .programs(random -> {
                    made.add(new CountingProgram(false));
                    return List.copyOf(made);
                })
                .seeds(1)
                .run();
        assertEquals(1, made.size());
    }

    @Test
    void assertionErrorOfClientProgramFailsTheStorm() {
        Storm storm = Storm.of(WordCountMachine::new)
                .programs(random -> List.of(new CountingProgram(true)))
                .seeds(20);
        StormFailure failure = assertThrows(StormFailure.class, storm::run);
        assertTrue(String.valueOf(failure.getMessage()).contains(" comes after "), failure.getMessage());
    }

    /** A state machine whose result depends on the order of identity hashes, which differs between replicas. */
    private static final class IdentityHashOrderMachine extends WordCountMachine {
        private final IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>();

        @Override
        public void command(Applier applier, Command command) {
            if (!command.name().equals("add")) {
                super.command(applier, command);
                return;
            }
            applier.write(
                    context -> {
                        seen.put(new Object(), seen.size());
                        return new ArrayList<>(seen.values()).toString();
                    },
                    Reply::text);
        }
    }

    @Test
    void resultThatDependsOnIdentityHashesIsReportedWithLogIndex() {
        Storm storm = Storm.of(IdentityHashOrderMachine::new)
                .commands(StormTest::words)
                .seeds(20);
        StormFailure failure = assertThrows(StormFailure.class, storm::run);
        String message = String.valueOf(failure.getMessage());
        assertTrue(
                message.matches("(?s)replicas agree: at index \\d+ '.*add.*' gives .* on n\\d and .* on n\\d.*"),
                message);
    }

    /** A state machine that stores the local clock in its state, but never returns that value in a reply. */
    private static final class LocalClockMachine extends WordCountMachine {
        private long stamp;

        @Override
        public void command(Applier applier, Command command) {
            if (!command.name().equals("add")) {
                super.command(applier, command);
                return;
            }
            applier.write(context -> stamp = System.nanoTime(), (reply, time) -> reply.ok());
        }

        @Override
        public Snapshot snapshot() {
            long captured = stamp;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            stamp = in.readLong();
        }
    }

    @Test
    void localClockStoredOnlyInStateIsDetected() {
        Storm storm =
                Storm.of(LocalClockMachine::new).commands(StormTest::words).seeds(20);
        StormFailure failure = assertThrows(StormFailure.class, storm::run);
        String message = String.valueOf(failure.getMessage());
        assertTrue(
                message.matches("(?s)replicas agree: after index \\d+ the states of n\\d and n\\d differ.*"), message);
    }

    /** A state machine that loses a word when it writes or restores a snapshot. */
    private static final class LossySnapshotMachine extends WordCountMachine {
        @Override
        public Snapshot snapshot() {
            counts.remove("w3");
            return super.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            super.restore(in);
            counts.remove("w4");
        }
    }

    @Test
    void snapshotThatOmitsStateIsDetected() {
        Storm storm =
                Storm.of(LossySnapshotMachine::new).commands(StormTest::words).seeds(20);
        StormFailure failure = assertThrows(StormFailure.class, storm::run);
        assertTrue(String.valueOf(failure.getMessage()).startsWith("replicas agree: "), failure::getMessage);
    }

    /** A state machine whose checksum includes a statistic that is not replicated. */
    private static final class CountingMachine extends WordCountMachine {
        private final boolean hasSnapshots;
        private long commands;

        CountingMachine(boolean hasSnapshots) {
            this.hasSnapshots = hasSnapshots;
        }

        @Override
        public void command(Applier applier, Command command) {
            commands++;
            super.command(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return hasSnapshots ? super.snapshot() : Snapshot.disabled();
        }

        @Override
        public Optional<ComparableState> comparableState() {
            return Optional.of(ComparableState.blocking(checksum -> {
                counts.keySet().forEach(checksum.part("words")::add);
                checksum.part("statistics").add(commands);
            }));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, a copy restored from its snapshot", "false, n\\d"})
    void checksumThatWouldRaiseAFalseAlarmIsDetected(boolean hasSnapshots, String other) {
        Storm storm = Storm.of(() -> new CountingMachine(hasSnapshots))
                .commands(StormTest::words)
                .seeds(20);
        String message =
                String.valueOf(assertThrows(StormFailure.class, storm::run).getMessage());
        assertTrue(message.matches("(?s).* the checksums of n\\d and " + other + " differ in 'statistics'.*"), message);
    }

    /** A state machine that throws a {@code NullPointerException} at a chosen step of every command. */
    private static final class ThrowingMachine extends WordCountMachine {
        private final String where;
        private boolean isDue;

        ThrowingMachine(String where) {
            this.where = where;
        }

        @Override
        public void command(Applier applier, Command command) {
            switch (where) {
                case "route" -> fail();
                case "write" -> applier.write(context -> fail(), Reply::text);
                case "reply" -> applier.write(context -> 1, (reply, one) -> reply.text(fail()));
                case "read" -> applier.read(context -> fail(), Reply::text);
                case "tick" -> applier.write(context -> isDue = true, (reply, due) -> reply.ok());
                default -> applier.write((context, same, reply) -> reply.text(fail()), command);
            }
        }

        @Override
        public long nextTick() {
            return isDue ? 0 : Long.MAX_VALUE;
        }

        @Override
        public void tick(WriteContext context) {
            isDue = false;
            fail();
        }

        private static String fail() {
            throw new NullPointerException("nobody has set it");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"route", "write", "reply", "read", "table", "tick"})
    void commandThatThrowsOnEveryNodeIsDetected(String where) {
        Storm storm = Storm.of(() -> new ThrowingMachine(where))
                .commands(StormTest::words)
                .seeds(3);
        String message =
                String.valueOf(assertThrows(StormFailure.class, storm::run).getMessage());
        assertTrue(message.startsWith("commands do not fail: '"), message);
        assertTrue(message.contains("throws java.lang.NullPointerException: nobody has set it at "), message);
    }

    @Test
    void failureNamesTheSeedThatReproducesIt() {
        Storm storm =
                Storm.of(LossySnapshotMachine::new).commands(StormTest::words).seeds(20);
        StormFailure failure = assertThrows(StormFailure.class, storm::run);
        List<String> lines = new ArrayList<>();
        storm.replay(failure.seed(), lines::add);
        String last = lines.get(lines.size() - 1);
        assertTrue(last.contains("VIOLATION replicas agree"), last);
        assertEquals(
                failure.seed(), assertThrows(StormFailure.class, storm::run).seed());
    }

    /** A state machine whose results depend on the day on which a node applies a command. */
    private static final class LocalDateMachine extends WordCountMachine {
        @Override
        public void command(Applier applier, Command command) {
            applier.write(context -> LocalDate.now(ZoneOffset.UTC).toString(), Reply::text);
        }
    }

    @Test
    void localDateIsDetected() {
        Storm storm = Storm.of(LocalDateMachine::new).commands(StormTest::words).seeds(1);
        String message =
                String.valueOf(assertThrows(StormFailure.class, storm::run).getMessage());
        assertTrue(
                message.matches("(?s)replicas agree: at index .* depends on the local clock.*LocalDateMachine.*"),
                message);
    }

    @Test
    void onlyAReplayLogsTheInjectedFaults() {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.huck");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        logger.setLevel(Level.INFO);
        try {
            Storm storm =
                    Storm.of(WordCountMachine::new).commands(StormTest::words).seeds(3);
            storm.run();
            assertEquals(List.of(), logged.list);
            storm.replay(1, line -> {});
            assertFalse(logged.list.isEmpty());
        } finally {
            logger.setLevel(null);
            logger.detachAppender(logged);
        }
    }
}
