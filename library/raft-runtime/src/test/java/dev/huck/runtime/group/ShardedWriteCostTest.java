package dev.huck.runtime.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.connection.BuiltInCommandTable;
import dev.huck.runtime.connection.ClientChannels;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.connection.CommandLookup;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.connection.RouterFactory;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.connection.ReplicaEndpoint;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.group.routing.CoarseTimer;
import dev.huck.runtime.group.routing.GroupLocator;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.TestConnection;
import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work of a client's node for a {@code SET} whose shard has a replica on that node. */
class ShardedWriteCostTest {
    private static final int VALUE_BYTES = 100_000;

    private final ClientMemoryBudget budget = new ClientMemoryBudget(256 << 20);
    private final TestConnection connection = new TestConnection(false);
    private final List<Runnable> timers = new ArrayList<>();
    private CommandProcessingFixture home;
    /** The shard of the key {@code mine}. */
    private CommandProcessingFixture shard;
    /** The shard of the key {@code theirs}. */
    private CommandProcessingFixture otherShard;

    private ClientSession session;
    private int lookups;

    @BeforeEach
    void connect() throws IOException {
        home = start("+set +bset ~mine ~theirs");
        // On a real node the groups share their users. Here any check in the shard refuses the command, and so is seen.
        shard = start("-@all");
        otherShard = start("-@all");
        Map<Integer, GroupEndpoint> replicas =
                Map.of(shardOf("mine"), open(shard), shardOf("theirs"), open(otherShard));
        TwoShards node = new TwoShards(replicas, new CoarseTimer((delay, task) -> timers.add(task)));
        session = new ClientSession(connection, counting(home.context, node), home.machines);
        assertNull(session.login("app", "letmein".getBytes(StandardCharsets.UTF_8)));
    }

    private static int shardOf(String key) {
        return HashSlot.shardOf(HashSlot.of(key.getBytes(StandardCharsets.UTF_8)), 2);
    }

    private GroupEndpoint open(CommandProcessingFixture group) {
        return new ReplicaEndpoint(counting(group.context, GroupContext.NONE), group.machines);
    }

    private static CommandProcessingFixture start(String rights) throws IOException {
        CommandProcessingFixture group =
                new CommandProcessingFixture(Options.builder().build(), SetMachine::new);
        group.boot();
        group.machines.start(0);
        group.manualThread.run();
        CommandProcessingFixture.TestClient owner = group.connect().send("ACL SETUSER app on >letmein " + rights);
        commit(group);
        assertEquals("+OK", owner.received());
        group.configure(6);
        group.manualThread.run();
        return group;
    }

    private static void commit(CommandProcessingFixture group) {
        group.manualThread.run();
        while (!group.loop.submitted.isEmpty()) {
            group.commitAll();
            group.manualThread.run();
        }
    }

    private void set(String key) {
        session.submit(Command.of("set", key, new byte[VALUE_BYTES]));
        session.flush();
        home.manualThread.run();
    }

    /** Sends commands in one batch. */
    private void send(String... commands) {
        for (String command : commands) {
            session.submit(CommandProcessingFixture.command(command));
        }
        session.flush();
        home.manualThread.run();
    }

    private String reply() {
        commit(shard);
        return connection.received();
    }

    @Test
    void setIsLookedUpOnce() {
        set("mine");
        assertEquals("+OK", reply());
        assertEquals(1, lookups);
    }

    @Test
    void rightsAreCheckedOnce() {
        set("mine");
        assertEquals("+OK", reply());
        set("yours");
        assertTrue(reply().startsWith("-NOPERM"));
        assertEquals(List.of(1L), denials(home));
        assertEquals(List.of(), denials(shard));
    }

    private static List<Long> denials(CommandProcessingFixture group) {
        return group.context.authenticator().log().newest(10).stream()
                .map(entry -> entry.count())
                .toList();
    }

    @Test
    void memoryIsChargedOnceAndReleased() {
        set("mine");
        assertEquals(1, Math.round((double) budget.held() / VALUE_BYTES), budget.held() + " bytes");
        assertEquals("+OK", reply());
        assertEquals(0, budget.held());
    }

    @Test
    void memoryIsReleasedIfTheClientLeavesWhileSeveralCommandsWaitForEarlierOnes() {
        send("set mine 1", "raft group use default", "raft group use default");
        set("mine");
        session.closed();
        commit(shard);
        home.manualThread.run();
        assertEquals(0, budget.held());
    }

    @Test
    void batchForTwoShardsIsAnsweredWithOneFlush() {
        send("set mine 1", "set theirs 2", "set mine 3");
        int flushes = connection.flushes;
        assertEquals("", reply());
        commit(otherShard);
        assertEquals("+OK +OK +OK", connection.received());
        assertEquals(flushes + 1, connection.flushes);
    }

    @Test
    void replyWaitsTwoPeriodsAtMostForAShardThatIsDown() {
        for (int round = 0; round < 2; round++) {
            send("set mine 1", "set theirs 2");
            assertEquals("", reply());
            timers.remove(0).run();
            timers.remove(0).run();
            assertEquals("+OK", connection.received());
            assertEquals(List.of(), timers);
            commit(otherShard);
            assertEquals("+OK", connection.received());
        }
    }

    @Test
    void replyDoesNotWaitForABlockingCommand() {
        send("set mine 1", "bset theirs 2");
        assertEquals("+OK", reply());
    }

    @Test
    void replyDoesNotWaitForALaterBatch() {
        send("set mine 1");
        send("set theirs 2");
        assertEquals("+OK", reply());
    }

    @Test
    void waitingReplyIsSentBeforeTheClientIsDisconnected() {
        send("set mine 1", "set theirs 2");
        assertEquals("", reply());
        session.home().replies().abort();
        assertEquals("+OK", connection.received());
        assertTrue(connection.closed);
    }

    @Test
    void routerSendsNothingUntilTheDefaultGroupHasSentItsEarlierReplies() {
        CompletableFuture<Consumer<Reply>> earlier = new CompletableFuture<>();
        session.home().answerLater(() -> earlier, Command.of("earlier"));
        send("set mine 1");
        assertEquals("", reply());
        earlier.complete(reply -> reply.simple("EARLIER"));
        home.manualThread.run();
        assertEquals("+EARLIER +OK", reply());
    }

    @Test
    void refusalOfTheRoutersFirstCommandFollowsTheEarlierReplies() {
        CompletableFuture<Consumer<Reply>> earlier = new CompletableFuture<>();
        session.home().answerLater(() -> earlier, Command.of("earlier"));
        budget.account(0, budget.limit());
        set("mine");
        assertEquals("", reply());
        earlier.complete(reply -> reply.simple("EARLIER"));
        home.manualThread.run();
        String replies = reply();
        assertTrue(replies.startsWith("+EARLIER -BUSY"), replies);
    }

    @Test
    void clientIsReadOnlyWhileTheRouterAndTheDefaultGroupBothAllowIt() {
        ConnectionBackpressure ofDefaultGroup = session.home().replies().backpressure;
        String[] commands = new String[ConnectionBackpressure.MAX_OPERATIONS];
        Arrays.fill(commands, "set mine 1");
        send(commands);
        ofDefaultGroup.suspendReading();
        ofDefaultGroup.resumeReading();
        assertFalse(connection.reading, "the router has too many commands");
        ofDefaultGroup.suspendReading();
        assertEquals(commands.length, reply().split(" ").length);
        assertFalse(connection.reading, "the default group delays the client");
        ofDefaultGroup.resumeReading();
        assertTrue(connection.reading);
    }

    /** Returns a copy of a group's context that counts lookups, and uses the node's budget. */
    private SharedConnectionContext counting(SharedConnectionContext of, GroupContext group) {
        return new SharedConnectionContext(
                of.proposer(),
                of.cluster(),
                new CountingTable(of.commands()),
                of.current(),
                of.authenticator(),
                of.pubSub(),
                of.connections(),
                of.clients(),
                of.preparer(),
                budget,
                of.metrics(),
                of.counters(),
                of.clock(),
                of.wallClock(),
                group);
    }

    private final class CountingTable implements BuiltInCommandTable {
        private final BuiltInCommandTable table;

        CountingTable(BuiltInCommandTable table) {
            this.table = table;
        }

        @Override
        public CommandLookup lookUp(Command command) {
            lookups++;
            return table.lookUp(command);
        }

        @Override
        public boolean submit(GroupChannel client, Command command) {
            return table.submit(client, command);
        }

        @Override
        public boolean mayBeAudited(String name) {
            return table.mayBeAudited(name);
        }

        @Override
        public boolean servesWhileFull(Command command) {
            return table.servesWhileFull(command);
        }
    }

    /** A node with two shards, which are ready. */
    private record TwoShards(Map<Integer, GroupEndpoint> replicas, CoarseTimer replyTimer)
            implements GroupContext, RouterFactory, GroupLocator {
        @Override
        public boolean isSharded() {
            return true;
        }

        @Override
        public ClientChannels openRouter(ClientSession session, String group) {
            return new ConnectionRouter(session, this, group);
        }

        @Override
        public GroupDirectory directory() {
            TreeMap<String, GroupRecord> groups = new TreeMap<>();
            for (int shard = 0; shard < 2; shard++) {
                GroupRecord group = new GroupRecord(
                        shard + 1,
                        ShardTable.groupOf(shard),
                        "default",
                        1,
                        true,
                        new GroupRecord.Placement(List.of("one"), false, 1),
                        new GroupRecord.Leadership("one", 1, "one"),
                        List.of());
                groups.put(group.name(), group);
            }
            ShardTable shards = new ShardTable(2, List.of(1L, 2L), 1, new TreeMap<>());
            return new GroupDirectory(3, groups, new TreeSet<>(), false, 0, shards, new TreeMap<>());
        }

        @Override
        public long shardBytes() {
            return 0;
        }

        @Override
        public boolean relaxesShards() {
            return true;
        }

        @Override
        public int shardCount() {
            return 2;
        }

        @Override
        public long version() {
            return 1;
        }

        @Override
        public GroupEndpoint endpoint(GroupRecord group, Set<GroupEndpoint> refused) {
            return replicas.get((int) group.id() - 1);
        }

        @Override
        public Machine prototype(String kind) {
            return new SetMachine();
        }

        @Override
        public long waitNanos() {
            throw new AssertionError("the shard is ready");
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            throw new AssertionError("the shard is ready");
        }

        @Override
        public NodeStatus cluster() {
            throw new AssertionError("only for the cluster port");
        }

        @Override
        public NodeStatus replicaStatus(String group) {
            throw new AssertionError("only for the cluster port");
        }

        @Override
        public CompletionStage<Void> awaitSharedState() {
            throw new AssertionError("nothing is shared");
        }
    }

    /** Acknowledges {@code SET}, and has no state. */
    private static final class SetMachine implements Machine, Sharding {
        private final CommandTable commands = CommandTable.builder()
                .write("set", Arity.arity(2), (context, command, reply) -> reply.ok(), spec -> spec.keys(1, 1, 1))
                .write(
                        "bset",
                        Arity.arity(2),
                        (context, command, reply) -> reply.ok(),
                        spec -> spec.keys(1, 1, 1).flags("blocking"))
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
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}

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
            return false;
        }

        @Override
        public boolean changesSharedState(Command command) {
            return false;
        }

        @Override
        public Command sharedState(int shard, int shards, int shardsPerNode) {
            throw new AssertionError("nothing is shared");
        }

        @Override
        public void check(Command command) {}
    }
}
