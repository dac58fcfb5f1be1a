package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.DroppedTickHandler;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Drives the timers of typed services without a node, so the test decides the time and each tick. */
class ServiceTimersTest {
    private static final long MILLI = 1_000_000;
    private static final CommitPoint POINT = CommitPoint.of(7, new byte[] {1, 2, 3});

    private static final class Context extends StandaloneWriteContext {
        private final long nanos;
        private final int version;

        Context(long nanos, int version) {
            this.nanos = nanos;
            this.version = version;
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public int version() {
            return version;
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            throw new UnsupportedOperationException();
        }
    }

    static final class Refused extends Exception {
        private static final long serialVersionUID = 1;
    }

    enum Size {
        SMALL,
        @Since(2)
        LARGE
    }

    interface Journal {
        /** Runs the test's action as a write. */
        @Write
        void act();

        @Write
        int note(String text) throws Refused;

        @Write
        void order(List<Size> sizes);

        @Write
        @Since(2)
        void archive();

        @Read
        int size();
    }

    static final class Notes implements Journal {
        final List<String> notes = new ArrayList<>();
        transient Runnable action = () -> {};

        @Override
        public void act() {
            action.run();
        }

        @Override
        public int note(String text) throws Refused {
            notes.add(text);
            return switch (text) {
                case "declared" -> throw new Refused();
                case "undeclared" -> throw new IllegalStateException("planted");
                case "disk" -> throw new UncheckedIOException(new IOException("planted"));
                default -> notes.size();
            };
        }

        @Override
        public void order(List<Size> sizes) {
            notes.add(sizes.toString());
        }

        @Override
        public void archive() {}

        @Override
        public int size() {
            return notes.size();
        }
    }

    @TempDir
    Path folder;

    private final Notes state = new Notes();
    private final Machine machine = Machines.of(Journal.class, state);

    /** Applies a write at time 0 in version 1, and returns the last value of its reply. */
    private static String apply(Machine to, String name, Object... arguments) throws IOException {
        String[] value = {""};
        Reply reply = (Reply) Proxy.newProxyInstance(
                Reply.class.getClassLoader(), new Class<?>[] {Reply.class}, (proxy, method, values) -> {
                    value[0] = values == null ? "OK" : String.valueOf(values[0]);
                    return null;
                });
        to.commands().run(new Context(0, 1), Command.of(name, arguments), reply);
        return value[0];
    }

    private void write(Runnable action) throws IOException {
        state.action = action;
        apply(machine, "act");
    }

    private static long noteAfter(long millis, String text) {
        return CallContext.schedule(Journal.class, Duration.ofMillis(millis), journal -> journal.note(text));
    }

    private static void tick(Machine of, long millis) throws IOException {
        of.tick(new Context(millis * MILLI, 1));
    }

    private static byte[] saved(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static Machine restore(Machine into, byte[] snapshot) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot));
        into.restore(in);
        assertEquals(-1, in.read());
        return into;
    }

    private static void assertFails(Class<? extends Throwable> type, String part, Executable code) {
        String message = String.valueOf(assertThrows(type, code).getMessage());
        assertTrue(message.contains(part), message);
    }

    @Test
    void dueTimersRunOnceInOrderOfTimeAndThenId() throws IOException {
        write(() -> {
            noteAfter(20, "c");
            noteAfter(10, "a");
            CallContext.schedule(Journal.class, Instant.ofEpochMilli(10), journal -> journal.note("b"));
            noteAfter(21, "d");
        });
        assertEquals(10 * MILLI, machine.nextTick());
        tick(machine, 20);
        tick(machine, 20);
        assertEquals(List.of("a", "b", "c"), state.notes);
        assertEquals(21 * MILLI, machine.nextTick());
    }

    @Test
    void cancelledTimerNeverRuns() throws IOException {
        write(() -> {
            long timer = noteAfter(1, "cancelled");
            assertTrue(CallContext.cancel(timer));
            assertFalse(CallContext.cancel(timer));
            assertFalse(CallContext.cancel(0));
        });
        assertEquals(Long.MAX_VALUE, machine.nextTick());
    }

    @Test
    void argumentsAreCopiedWhenTheCallIsScheduled() throws IOException {
        List<Size> sizes = new ArrayList<>(List.of(Size.SMALL));
        write(() -> CallContext.schedule(Journal.class, Duration.ZERO, journal -> journal.order(sizes)));
        sizes.clear();
        tick(machine, 0);
        assertEquals(List.of("[SMALL]"), state.notes);
    }

    @Test
    void tickRunsABoundedNumberOfTimers() throws IOException {
        write(() -> {
            for (int i = 0; i < 150; i++) {
                noteAfter(0, "");
            }
        });
        tick(machine, 1);
        assertEquals(100, state.notes.size());
        tick(machine, 1);
        assertEquals(150, state.notes.size());
    }

    @Test
    void timerThatSchedulesItselfInThePastLetsOthersRun() throws IOException {
        write(() -> {
            CallContext.schedule(Journal.class, Duration.ZERO, Journal::act);
            noteAfter(1, "other");
        });
        state.action = () -> {
            state.notes.add("again");
            CallContext.schedule(Journal.class, Instant.MIN, Journal::act);
        };
        tick(machine, 1);
        tick(machine, 2);
        assertEquals(List.of("again", "other", "again"), state.notes);
    }

    @Test
    void exceptionNeitherRepeatsATimerNorBlocksOthers() throws IOException {
        List<String> texts = List.of("declared", "undeclared", "last");
        write(() -> texts.forEach(text -> noteAfter(0, text)));
        tick(machine, 0);
        assertEquals(texts, state.notes);
        assertEquals(Long.MAX_VALUE, machine.nextTick());
    }

    @Test
    void failureOfTheDiskFailsTheTick() throws IOException {
        write(() -> noteAfter(0, "disk"));
        assertThrows(UncheckedIOException.class, () -> tick(machine, 0));
    }

    @Test
    void droppedTickDropsATimerOnlyIfThatTimerRanAlone() throws IOException {
        write(() -> List.of("a", "fatal", "b").forEach(text -> noteAfter(0, text)));
        ((DroppedTickHandler) machine).tickDropped(new Context(0, 1));
        Notes other = new Notes();
        Machine restored = restore(Machines.of(Journal.class, other), saved(machine.snapshot()));
        tick(restored, 0);
        ((DroppedTickHandler) restored).tickDropped(new Context(0, 1));
        tick(restored, 0);
        assertEquals(List.of("a", "b"), other.notes);
    }

    @Test
    void additionCannotBeScheduledBeforeItsVersionIsInUse() {
        assertRefused(CommandException.class, "upgraded to version 2", Journal::archive);
        assertRefused(CommandException.class, "upgraded", journal -> journal.order(List.of(Size.LARGE)));
    }

    @Test
    void functionMustCallOneWriteOfItsParameter() {
        assertRefused(IllegalArgumentException.class, "has called 0", journal -> state.archive());
        assertRefused(IllegalArgumentException.class, "has called 2", journal -> journal.note("" + journal.note("")));
        assertRefused(IllegalArgumentException.class, "not Journal.size", Journal::size);
        assertFails(
                IllegalArgumentException.class,
                "not Alarms.ring",
                () -> write(() -> CallContext.schedule(Alarms.class, Duration.ZERO, alarms -> alarms.ring(""))));
        assertFails(IllegalStateException.class, "@Write", () -> noteAfter(0, "outside a call"));
    }

    private void assertRefused(Class<? extends Throwable> type, String part, ScheduledCall<Journal> call) {
        assertFails(type, part, () -> write(() -> CallContext.schedule(Journal.class, Duration.ZERO, call)));
        assertEquals(Long.MAX_VALUE, machine.nextTick());
    }

    @Test
    void timeBeyondReplicatedTimeIsRefused() {
        assertFails(CommandException.class, "before 2262", () -> write(() -> noteAfter(Long.MAX_VALUE, "")));
    }

    @Test
    void fullQueueRefusesATimerUntilOneIsRemoved() {
        for (Command command : List.of(Command.of("a"), Command.of("a", new byte[1 << 20]))) {
            TimerQueue queue = new TimerQueue(new Transaction());
            int room = Math.min(TimerQueue.MAX_TIMERS, TimerQueue.MAX_COMMAND_BYTES / command.encodedLength());
            for (int i = 0; i < room; i++) {
                queue.add(0, command);
            }
            assertFails(CommandException.class, "at most", () -> queue.add(0, command));
            queue.remove(1);
            assertEquals(room + 1, queue.add(0, command));
        }
    }

    @Test
    void snapshotKeepsPendingTimersAndIssuesNoIdAgain() throws IOException {
        for (boolean isOnDisk : List.of(false, true)) {
            Machine first = Alarms.machine(isOnDisk);
            apply(first, "set", "a", 5);
            Snapshot captured = first.snapshot();
            tick(first, isOnDisk ? 5 : 0); // A store's snapshot is written while commands continue.
            Machine second = restore(Alarms.machine(isOnDisk), saved(captured));
            tick(second, 5);
            Machine third = restore(Alarms.machine(isOnDisk), saved(second.snapshot()));
            tick(third, 5);
            assertEquals("1", apply(third, "rings", "a"));
            assertEquals("2", apply(third, "set", "b", 5));
        }
    }

    @Test
    void serviceWithoutTimersSavesWhatTheReleaseSaved() throws IOException {
        assertEquals("\0\0\0\14{\"notes\":[]}", new String(saved(machine.snapshot()), StandardCharsets.UTF_8));
        Alarms.OnDisk store = new Alarms.OnDisk();
        try (DiskState disk = (DiskState) Machines.of(Alarms.class, store)) {
            disk.open(folder);
            disk.commit(POINT);
            assertArrayEquals(saved(store.snapshot()), saved(disk.snapshot()));
        }
        assertEquals(POINT, store.open(folder).orElseThrow());
    }

    /** {@code Machines.json} reads a snapshot as the released typed services do. */
    @Test
    void readerThatKnowsNoTimersRefusesTheirSnapshot() throws IOException {
        write(() -> noteAfter(1, ""));
        byte[] snapshot = saved(machine.snapshot());
        assertThrows(IOException.class, () -> restore(Machines.json(new Notes(), commands -> {}), snapshot));
    }

    @Test
    void storeGetsItsWholeSnapshotEvenIfThatBeginsLikeTimers() throws IOException {
        write(() -> noteAfter(1, ""));
        for (int length = 0; length < 16; length++) {
            byte[] data = Arrays.copyOf(saved(machine.snapshot()), length);
            var split = TimerStorage.split(new DataInputStream(new ByteArrayInputStream(data)), new Transaction());
            assertArrayEquals(data, ((DataInputStream) split.rest()).readAllBytes());
        }
    }

    @Test
    void timersOnDiskReturnToTheLastCommit() throws IOException {
        Machine first = Alarms.machine(true);
        try (DiskState disk = (DiskState) first) {
            disk.open(folder);
            apply(first, "set", "committed", 5);
            disk.commit(POINT);
            apply(first, "set", "uncommitted", 9);
            tick(first, 5);
            disk.rollback();
            assertEquals(5 * MILLI, first.nextTick());
            assertEquals("2", apply(first, "set", "uncommitted", 1));
        }
        Machine second = Alarms.machine(true);
        try (DiskState disk = (DiskState) second) {
            assertEquals(POINT, disk.open(folder).orElseThrow());
            disk.rollback();
            assertEquals(5 * MILLI, second.nextTick());
            disk.clear();
            assertEquals(Long.MAX_VALUE, second.nextTick());
        }
    }

    interface Renamed {
        @Write
        default void sound(String name) {}
    }

    interface Retyped {
        @Write
        default void ring(long number) {}
    }

    static final class Changed extends FileStore implements Renamed, Retyped {}

    @Test
    void programThatCannotRunAPendingTimerIsRefused() throws IOException {
        Machine old = Alarms.machine(true);
        try (DiskState disk = (DiskState) old) {
            disk.open(folder);
            apply(old, "set", "a", 5);
            disk.commit(POINT);
        }
        byte[] snapshot = saved(old.snapshot());
        for (Machine changed :
                List.of(Machines.of(Renamed.class, new Changed()), Machines.of(Retyped.class, new Changed()))) {
            assertFails(IOException.class, "calls 'ring'", () -> restore(changed, snapshot));
            for (int start = 0; start < 2; start++) {
                assertFails(
                        HuckException.StartFailed.class, "keep the method", () -> ((DiskState) changed).open(folder));
            }
        }
        Machine inHeap = Alarms.machine(false);
        apply(inHeap, "set", "a", 5);
        assertFails(IOException.class, "@Formerly", () -> restore(machine, saved(inHeap.snapshot())));
    }

    @Test
    @Tag("ci")
    void hundredThousandTimersSurviveACommitAndRunOnce() throws IOException {
        Alarms.OnDisk store = new Alarms.OnDisk();
        Machine many = Machines.of(Alarms.class, store);
        try (DiskState disk = (DiskState) many) {
            disk.open(folder);
            for (int i = 0; i < 100_000; i++) {
                apply(many, "set", "a", i * 7919 % 1000);
            }
            disk.commit(POINT);
        }
        try (DiskState disk = (DiskState) many) {
            disk.open(folder);
            while (many.nextTick() != Long.MAX_VALUE) {
                tick(many, 1000);
            }
        }
        assertEquals(Map.of("a", 100_000L), store.counters);
    }
}
