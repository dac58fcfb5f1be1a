package dev.huck.runtime.pubsub;

import static dev.huck.raft.api.Arity.arity;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.KeyListener;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.DataInput;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the invalidations that no change of a key causes: after a snapshot was installed, and when memory is short. */
class KeyTrackerTest {
    /** A counter that every key names. */
    private static final class ReportingCounterMachine implements Machine {
        private long count;
        private @Nullable KeyListener listener;

        private final CommandTable table = CommandTable.builder()
                .write("inc", arity(1), (context, command, reply) -> reply.integer(increment(command.bytes(0))))
                .read("get", arity(1), (context, command, reply) -> reply.integer(count), spec -> spec.keys(1, 1, 1))
                .build();

        private long increment(byte[] key) {
            if (listener != null) {
                listener.changed(key);
            }
            return ++count;
        }

        @Override
        public CommandTable commands() {
            return table;
        }

        @Override
        public void command(Applier applier, Command command) {
            table.dispatch(applier, command);
        }

        @Override
        public boolean reportsKeys() {
            return true;
        }

        @Override
        public void setKeyListener(@Nullable KeyListener value) {
            listener = value;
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

    @Test
    void installedSnapshotInvalidatesAllKeysAndLaterChangesAreStillReported() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        CommandProcessingFixture leader = new CommandProcessingFixture(disk, ReportingCounterMachine::new);
        leader.commit("inc a");
        leader.takeSnapshot();
        leader.manualThread.run();
        leader.files.run();
        CommandProcessingFixture follower = new CommandProcessingFixture(disk, ReportingCounterMachine::new);
        TestClient client = follower.connect();
        client.session.track(new RedisSession.TrackingOptions(
                List.of(), false, (sink, keys) -> sink.simple(keys == null ? "all" : new String(keys.get(0), UTF_8))));
        assertEquals("+OK :0", client.read(Consistency.LOW, "get a").received());

        follower.machines.restore(new LogPosition(1, follower.term));
        assertEquals("+all", client.received());

        assertEquals(":1", client.read(Consistency.LOW, "get a").received());
        follower.machines.apply(List.of(leader.commit("inc a")), Collections.singletonList(null), true);
        assertEquals("+a", client.received());
    }

    @Test
    void shardTracksKeysOnlyWithinItsShareOfTheNodesMemory() throws IOException {
        CommandProcessingFixture shard = new CommandProcessingFixture(new MemoryDisk(), ReportingCounterMachine::new);
        shard.context.counters().shareWith(new ClientCounters(0, Map::of), limit -> limit / 10_000, () -> {});
        TestClient client = shard.connect();
        client.session.track(
                new RedisSession.TrackingOptions(List.of(), false, (sink, keys) -> sink.simple("invalid")));
        assertEquals("+OK :0", client.read(Consistency.LOW, "get a").received());
        String replies =
                client.read(Consistency.LOW, "get " + "k".repeat(20_000)).received();
        shard.manualThread.run();
        assertEquals(":0 +invalid +invalid", (replies + " " + client.received()).trim());
    }
}
