package dev.huck.bench.peers;

import dev.huck.bench.compare.AlternatingRunner;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNode.RaftNodeBuilder;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A MicroRaft node with its SQLite store, which syncs, or without a store. Without a store, the log, term and vote are
 * only in memory and are lost when the node stops.
 *
 * <p>MicroRaft ships no transport and no serializer: see {@link MicroRaftTransport}. Its configuration guide suggests
 * no change to the defaults for this load: up to 5,000 pending entries, and 1,000 entries per message.
 */
final class BenchmarkedMicroRaftNode implements BenchmarkedRaftNode {
    private final MicroRaftEndpoint self;
    private final RaftNode node;

    BenchmarkedMicroRaftNode(boolean durable, BenchmarkedNodeConfig config, ReplicatedCounter sum) {
        List<RaftEndpoint> members = IntStream.range(0, config.ports().size())
                .<RaftEndpoint>mapToObj(MicroRaftEndpoint::new)
                .toList();
        self = new MicroRaftEndpoint(config.number());
        MicroRaftTransport transport = new MicroRaftTransport(config.ports());
        DefaultRaftModelFactory models = new DefaultRaftModelFactory();
        RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId("bench")
                .setLocalEndpoint(self)
                .setInitialGroupMembers(members)
                .setConfig(RaftConfig.newBuilder()
                        .setLeaderHeartbeatTimeoutSecs(AlternatingRunner.MAX_PAUSE_SECONDS)
                        .build())
                .setTransport(transport)
                .setModelFactory(models)
                .setStateMachine(new CounterStateMachine(sum));
        if (durable) {
            builder.setStore(RaftSqliteStore.create(
                    config.folder().resolve("raft.db").toFile(), models, new MicroRaftSerializer()));
        }
        node = builder.build();
        transport.listen(config.ports().get(config.number()), node);
        node.start().join();
    }

    @Override
    public boolean isLeader() {
        return self.equals(node.getTerm().getLeaderEndpoint());
    }

    @Override
    public void submit(byte[] command, CommandCallback answer) {
        CompletionStage<?> done = node.replicate(command);
        done.whenComplete((result, failure) -> answer.onComplete(failure == null ? null : failure.toString()));
    }

    private record CounterStateMachine(ReplicatedCounter sum) implements StateMachine {
        private static final byte[] NOTHING = {};

        @Override
        public @Nullable Object runOperation(long index, Object operation) {
            byte[] command = (byte[]) operation;
            return command.length == 0 ? null : sum.add(ByteBuffer.wrap(command));
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            chunks.accept(sum.get());
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            sum.set((Long) chunks.get(0));
        }

        @Override
        public Object getNewTermOperation() {
            return NOTHING;
        }
    }
}
