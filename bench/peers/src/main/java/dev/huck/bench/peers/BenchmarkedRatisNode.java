package dev.huck.bench.peers;

import dev.huck.bench.compare.AlternatingRunner;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * An Apache Ratis node over gRPC, with Ratis's segmented log, which is synced by default.
 *
 * <p>{@link #tune} has the settings that differ from the defaults. Two options stay off: {@code unsafe-flush}, which
 * does not wait for the disk, and {@code async-flush}, which treats data written during a sync as synced.
 */
final class BenchmarkedRatisNode implements BenchmarkedRaftNode {
    private static final int OUTSTANDING_APPENDS = 128;

    private final RaftGroupId group = RaftGroupId.valueOf(new UUID(0, 1));
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final RaftPeerId self;
    private final RaftServer server;
    private final RaftClientAsynchronousProtocol leader;

    BenchmarkedRatisNode(BenchmarkedNodeConfig config, ReplicatedCounter sum) throws IOException {
        List<RaftPeer> peers = IntStream.range(0, config.ports().size())
                .mapToObj(i -> RaftPeer.newBuilder()
                        .setId("n" + i)
                        .setAddress(config.addresses().get(i))
                        .build())
                .toList();
        self = peers.get(config.number()).getId();
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(config.folder().toFile()));
        GrpcConfigKeys.Server.setPort(properties, config.ports().get(config.number()));
        tune(properties);
        server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group, peers))
                .setProperties(properties)
                .setStateMachine(new CounterStateMachine(sum))
                .build();
        server.start();
        // Submitting through the server object would make the caller wait for another thread on each command.
        leader = (RaftClientAsynchronousProtocol) server.getDivision(group);
    }

    private static void tune(RaftProperties properties) {
        // With the default election timeout of 150 to 300 ms, three nodes on few processors lose their leader under
        // load.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        // The shortest timeout sets the heartbeat interval, and need not cover a pause, which a follower notices.
        TimeDuration pause = TimeDuration.valueOf(AlternatingRunner.MAX_PAUSE_SECONDS, TimeUnit.SECONDS);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, pause);
        RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, pause);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, pause);
        RaftServerConfigKeys.setCloseThreshold(properties, pause);
        // With the default of 8 outstanding appends, a busy leader sends heartbeats instead of entries.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, OUTSTANDING_APPENDS);
        // By default a leader waits for a millisecond between appends.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    }

    @Override
    public boolean isLeader() {
        try {
            return server.getDivision(group).getInfo().isLeaderReady();
        } catch (IOException e) {
            return false; // The Raft group has not started yet.
        }
    }

    @Override
    public void submit(byte[] command, CommandCallback answer) {
        try {
            leader.submitClientRequestAsync(RaftClientRequest.newBuilder()
                            .setClientId(client)
                            .setServerId(self)
                            .setGroupId(group)
                            .setCallId(calls.incrementAndGet())
                            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                            .setType(RaftClientRequest.writeRequestType())
                            .build())
                    .whenComplete((reply, failure) -> answer.onComplete(failure(reply, failure)));
        } catch (IOException e) {
            answer.onComplete(e.toString());
        }
    }

    private static @Nullable String failure(RaftClientReply reply, @Nullable Throwable failure) {
        if (failure != null) {
            return failure.toString();
        }
        return reply.isSuccess() ? null : String.valueOf(reply.getException());
    }

    private static final class CounterStateMachine extends BaseStateMachine {
        private final ReplicatedCounter sum;

        CounterStateMachine(ReplicatedCounter sum) {
            this.sum = sum;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            sum.add(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
