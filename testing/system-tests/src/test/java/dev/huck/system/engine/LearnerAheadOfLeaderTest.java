package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static dev.huck.system.engine.GroupTestCalls.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.huck.harness.Await;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.Voting;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.log.disk.DirectoryTrees;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A group's only voter loses unsynced entries in a power failure, after a learner has committed them. */
@Tag("long")
class LearnerAheadOfLeaderTest {
    private static final String GROUP = "counter";
    private static final int VOTER = 1;
    private static final int LEARNER = 2;

    private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, Counter::new).options(options -> options.durability(Durability.LOW));

    /** Has no schema, so a learner replays the log instead of beginning with a snapshot. */
    private final class Counter implements Machine {
        private long count;
        private final CommandTable commands = CommandTable.builder()
                .write("incr", Arity.arity(0), (context, command, reply) -> reply.integer(++count))
                .write("index", Arity.arity(0), (context, command, reply) -> reply.integer(context.index()))
                .write("stall", Arity.arity(1), (context, command, reply) -> {
                    if (Thread.currentThread().getName().endsWith(command.string(0))) {
                        stalled.complete(true);
                        resumed.join();
                    }
                    reply.ok();
                })
                .build();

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
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    @Test
    void learnerIsReplacedAndItsNodeKeepsRunning(@TempDir Path folder) throws Exception {
        cluster.createGroup(GROUP, "default", VOTER);
        Path replicas = cluster.directory(VOTER).resolve("groups");
        Path synced = folder.resolve("synced");
        MemberInfo learner;
        try (Client client = cluster.node(VOTER).groups().client(GROUP)) {
            // A learner is not promoted until it has applied the entries before its join.
            done(client.send("stall", cluster.node(LEARNER).address())).orThrow();
            assertEquals(1, done(client.send("incr")).asLong());
            var unused = cluster.node(0).groups().place(GROUP, ids(cluster, VOTER, LEARNER));
            done(stalled);
            Await.until(
                    "the request to promote the learner",
                    () -> newMember().orElseThrow().voting() == Voting.JOINING);
            assertEquals(2, done(client.send("incr")).asLong());
            DirectoryTrees.copy(replicas, synced);

            assertEquals(3, done(client.send("incr")).asLong());
            long lostIndex = done(client.send("index")).asLong();
            Await.until("the learner to commit an entry that the copy lacks", () -> commitIndex(LEARNER) >= lostIndex);
            learner = newMember().orElseThrow();
            assertFalse(learner.voter());
            cluster.kill(VOTER);
        } finally {
            resumed.complete(true);
        }
        DirectoryTrees.delete(replicas);
        DirectoryTrees.copy(synced, replicas);
        cluster.restart(VOTER);

        MemberInfo replacement = Await.value(
                "a second voter", () -> newMember().filter(MemberInfo::voter).orElse(null));
        assertNotEquals(learner.storeId(), replacement.storeId());
        try (Client client = cluster.node(LEARNER).groups().client(GROUP)) {
            assertEquals(3, done(client.send("incr")).asLong());
        }
    }

    private long commitIndex(int node) {
        return cluster.node(node).groups().replica(GROUP).orElseThrow().status().commitIndex();
    }

    private Optional<MemberInfo> newMember() {
        return cluster.node(VOTER).groups().replica(GROUP).stream()
                .flatMap(replica -> replica.status().members().stream())
                .filter(member -> ids(cluster, LEARNER).contains(member.id()))
                .findFirst();
    }
}
