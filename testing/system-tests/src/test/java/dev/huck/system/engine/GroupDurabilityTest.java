package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.RecreationAware;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the syncs of a node at durability {@code low}, where one log depends on another. The simulator checks the changes of the
 * directory.
 */
@Tag("ci")
class GroupDurabilityTest {
    private static final String SHARD = "shard-0";

    /** For each command, how often each group's log had been synced when the command last ran. */
    private final Map<String, Map<String, Long>> syncsAt = new ConcurrentHashMap<>();

    private final TestCluster cluster = TestCluster.of(1, SyncRecorder::new)
            .options(options -> options.backend("memory").durability(Durability.LOW));

    private volatile boolean isRecording;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Map<String, Long> syncs() {
        Map<String, Long> counts = new ConcurrentHashMap<>();
        Node node = cluster.node(0);
        counts.put("default", node.metrics().getOrDefault("log_syncs", 0L));
        for (String group : new String[] {SHARD, "own"}) {
            node.groups()
                    .replica(group)
                    .ifPresent(replica -> counts.put(group, replica.metrics().getOrDefault("log_syncs", 0L)));
        }
        return counts;
    }

    private Map<String, Long> syncsAt(String command) {
        return Objects.requireNonNull(syncsAt.get(command), command + " has not run");
    }

    private static void assertSyncedBetween(String group, Map<String, Long> before, Map<String, Long> after) {
        assertTrue(
                after.getOrDefault(group, 0L) > before.getOrDefault(group, 0L),
                group + " was not synced between " + before + " and " + after);
    }

    @Test
    void sharedStateIsSyncedBeforeItIsCopiedAndTheCopyBeforeItCounts() throws Exception {
        cluster.options(options ->
                        options.backend("memory").durability(Durability.LOW).shards(1))
                .start();
        Await.until("the shard", () -> cluster.node(0).groups().replica(SHARD).isPresent());
        cluster.send("put", "key").orThrow();
        isRecording = true;

        cluster.send("change").orThrow();

        assertSyncedBetween("default", syncsAt("change"), syncsAt("copy"));
        assertSyncedBetween(SHARD, syncsAt("copy"), syncs());
    }

    @Test
    void firstCommandOfARecreatedGroupIsSyncedBeforeTheGroupIsReady() throws Exception {
        cluster.start();
        done(cluster.node(0).groups().create("own", "default", 1));
        done(cluster.node(0).groups().drop("own"));
        isRecording = true;

        done(cluster.node(0).groups().create("own", "default", 1));

        assertSyncedBetween("own", syncsAt("recreated"), syncs());
    }

    @Test
    void changeOfAUserIsSyncedAndOtherWritesAreNot() {
        cluster.start();
        cluster.send("put", "key").orThrow();
        Map<String, Long> before = syncs();
        for (int i = 0; i < 20; i++) {
            cluster.send("put", "key").orThrow();
        }
        Map<String, Long> afterWrites = syncs();
        // The periodic sync may have happened.
        assertEquals(before.getOrDefault("default", 0L), afterWrites.getOrDefault("default", 0L), 1);

        cluster.send("acl", "setuser", "alice", "off").orThrow();

        assertSyncedBetween("default", afterWrites, syncs());
    }

    private final class SyncRecorder implements Machine, Sharding, RecreationAware {
        private final CommandTable commands = table();

        private CommandTable table() {
            CommandTable.Builder table = CommandTable.builder()
                    .write("put", Arity.arity(1), (context, command, reply) -> reply.ok(), spec -> spec.keys(1, 1, 1));
            for (String name : new String[] {"change", "copy", "recreated"}) {
                table.write(name, Arity.arity(0), (context, command, reply) -> {
                    if (isRecording) {
                        syncsAt.put(name, syncs());
                    }
                    reply.ok();
                });
            }
            return table.build();
        }

        @Override
        public CommandTable commands() {
            return commands;
        }

        @Override
        public void command(Applier applier, Command command) {
            commands.dispatch(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}

        @Override
        public Command afterRecreation() {
            return Command.of("recreated");
        }

        @Override
        public Sharding sharding() {
            return this;
        }

        @Override
        public boolean hasKeys() {
            return false;
        }

        @Override
        public boolean isShared(Command command) {
            return command.name().equals("change");
        }

        @Override
        public boolean changesSharedState(Command command) {
            return true;
        }

        @Override
        public Command sharedState(int shard, int shards, int shardsPerNode) {
            return Command.of("copy");
        }

        @Override
        public void check(Command command) {}
    }
}
