package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.common.RewordedException;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdempotencyKeysTest {
    private static final String ONCE = "huck.once";
    private static final long DAY = Duration.ofDays(1).toNanos();

    interface Counter {
        @Write
        long add(Set<Long> amounts) throws Till.Negative;

        @Write
        long count(long retainedNanos);

        @Write
        byte[] fill(int length);
    }

    static final class Runs implements Counter {
        long runs;

        @Override
        public long add(Set<Long> amounts) throws Till.Negative {
            runs++;
            if (amounts.contains(-1L)) {
                throw new Till.Negative();
            }
            return runs;
        }

        @Override
        public long count(long retainedNanos) {
            CallContext.retainKey(Duration.ofNanos(retainedNanos));
            return ++runs;
        }

        @Override
        public byte[] fill(int length) {
            runs++;
            return new byte[length];
        }
    }

    private final Runs state = new Runs();
    private final ServiceDriver node = new ServiceDriver(Counter.class, state);

    @Test
    void repetitionGetsTheFirstOutcomeOfAnyKind() {
        assertEquals("1", node.apply(ONCE, "a", "add", "[1,2]"));
        assertEquals("1", node.apply(ONCE, "a", "ADD", "[2, 1]"));
        for (int i = 0; i < 2; i++) {
            assertFails(CommandException.class, "NEGATIVE", () -> node.apply(ONCE, "b", "add", "[-1]"));
        }
        assertThrows(NegativeArraySizeException.class, () -> node.apply(ONCE, "c", "fill", -1));
        assertFails(CommandException.class, "internal error", () -> node.apply(ONCE, "c", "fill", -1));
        assertEquals(3, state.runs);
    }

    @Test
    void keyOfAnotherCallIsRefused() {
        node.apply(ONCE, "a", "fill", 1);
        assertFails(CommandException.class, "KEYREUSED", () -> node.apply(ONCE, "a", "fill", 2));
        assertFails(CommandException.class, "KEYREUSED", () -> node.apply(ONCE, "a", "count", 1));
        assertEquals(1, state.runs);
    }

    @Test
    void keyExpiresAfterADayOrWhenTheServiceChooses() throws IOException {
        node.apply(ONCE, "long", "count", 2 * DAY);
        node.apply(ONCE, "usual", "add", "[]");
        node.nanos = DAY - 1;
        assertEquals("2", node.apply(ONCE, "usual", "add", "[]"));
        node.nanos = DAY;
        assertEquals("3", node.apply(ONCE, "usual", "add", "[]"));
        assertEquals("1", node.apply(ONCE, "long", "count", 2 * DAY));
        assertEquals(2, node.metric("huck_service_idempotency_keys"));
        node.nanos = node.machine.nextTick();
        node.machine.tick(node);
        assertEquals(0, node.metric("huck_service_idempotency_bytes"));
        assertEquals(Long.MAX_VALUE, node.machine.nextTick());
    }

    @Test
    void restoredNodeExpiresABacklogAsTheOthersDo() throws IOException {
        for (int i = 0; i < 25_000; i++) {
            node.apply(ONCE, i, "count", i + 1);
        }
        node.nanos = DAY;
        assertEquals("25001", node.apply(ONCE, 15_000, "count", DAY));
        ServiceDriver restored = new ServiceDriver(Counter.class, new Runs()).restore(node.machine.snapshot());
        restored.nanos = DAY;
        for (ServiceDriver each : List.of(node, restored)) {
            assertEquals("25001", each.apply(ONCE, 15_000, "count", DAY));
        }
        assertEquals(node.checksum(), restored.checksum());
        assertEquals(node.machine.nextTick(), restored.machine.nextTick());
    }

    @Tag("ci")
    @Test
    void tooManyBytesRefuseANewKeyBeforeItsMethodRuns() {
        assertFullAfter(IdempotencyKeys.MAX_REPLY_BYTES >> 16, 1 << 16);
    }

    @Tag("long")
    @Test
    void tooManyKeysRefuseANewKeyBeforeItsMethodRuns() {
        assertFullAfter(IdempotencyKeys.MAX_KEYS, 1);
    }

    private void assertFullAfter(int calls, int length) {
        for (int i = 0; i < calls; i++) {
            node.apply(ONCE, i, "fill", length);
        }
        assertFails(CommandException.class, "KEYSFULL", () -> node.apply(ONCE, "new", "fill", 1));
        assertEquals(length, node.apply(ONCE, 0, "fill", length).length());
        assertEquals(calls, state.runs);
        node.nanos = DAY;
        assertEquals(1, node.apply(ONCE, "new", "fill", 1).length());
    }

    @Test
    void loggedKeyIsRefusedAsReleasedMembersRefuseIt() {
        node.machine.setPeerProtocol(5);
        RewordedException refusal = assertThrows(RewordedException.class, () -> node.apply(ONCE, "a", "fill", 1));
        assertEquals(
                CommandException.unknown(Command.of(ONCE, "a", "fill", 1)).getMessage(), refusal.comparedMessage());
        assertEquals(0, state.runs);
    }

    @Test
    void keysOnDiskReturnToTheLastCommit(@TempDir Path folder) throws IOException {
        CommitPoint point = CommitPoint.of(7, new byte[] {1});
        ServiceDriver first = new ServiceDriver(Alarms.class, new Alarms.OnDisk());
        try (DiskState disk = (DiskState) first.machine) {
            disk.open(folder);
            first.apply(ONCE, "committed", "ring", "a");
            disk.commit(point);
            first.apply(ONCE, "uncommitted", "ring", "a");
            disk.rollback();
            assertOnlyTheUncommittedCallRunsAgain(first);
        }
        ServiceDriver second = new ServiceDriver(Alarms.class, new Alarms.OnDisk());
        try (DiskState disk = (DiskState) second.machine) {
            assertEquals(Optional.of(point), disk.open(folder));
            assertOnlyTheUncommittedCallRunsAgain(second);
            disk.clear();
            assertEquals(0, second.metric("huck_service_idempotency_keys"));
        }
    }

    private static void assertOnlyTheUncommittedCallRunsAgain(ServiceDriver node) {
        node.apply(ONCE, "committed", "ring", "a");
        assertEquals("1", node.apply("rings", "a"));
        node.apply(ONCE, "uncommitted", "ring", "a");
        assertEquals("2", node.apply("rings", "a"));
    }
}
