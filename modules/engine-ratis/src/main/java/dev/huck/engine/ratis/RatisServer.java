package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.client.ClientFactory;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.client.api.GroupManagementApi;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The Ratis server in this process, and the clients that reach the Ratis servers of other nodes. Thread-safe. */
final class RatisServer implements AutoCloseable {
    /** The folder of Ratis's own files. */
    static final String LOG_FOLDER = "log";

    private static final int ADMIN_ATTEMPTS = 100;
    private static final int NON_MEMBER_ATTEMPTS = 5;
    /** A placeholder peer id for a node of which only the address is known. */
    private static final RaftPeerId ANY_PEER_ID = RaftPeerId.valueOf("any");

    static {
        // Ratis would exit the whole process if its port is in use. The first use of ExitUtils also replaces the
        // application's handler for uncaught exceptions, so that handler is put back.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    private final RaftPeerId self;
    private final RaftProperties properties;
    /**
     * The members until the log holds a configuration. A learner must start as a learner: otherwise it starts an
     * election when the leader is gone, and Ratis then shuts it down.
     */
    private final List<RaftPeer> initialMembers;

    private final long unresponsiveAfterMillis;
    private final RaftServer server;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc peerRpc;
    private final AtomicLong callIds = new AtomicLong(1L << 32);
    private volatile @Nullable RaftGroupId group;

    /**
     * Creates the server without starting it.
     *
     * @param folder holds the node's identity and its cluster
     * @param machine applies committed entries
     * @param isOnDisk whether the state machine's state is on disk
     */
    RatisServer(
            NodeIdentityFile folder, Options options, String listen, Path data, StateMachine machine, boolean isOnDisk)
            throws IOException {
        self = folder.name().peerId();
        properties = RatisSettings.of(options, listen, data);
        if (isOnDisk) {
            RatisSettings.configureStateOnDisk(options, properties);
        }
        unresponsiveAfterMillis = options.electionTimeoutMax().toMillis();
        boolean isNamed = folder.origin() != JoinMode.JOINED || options.learner();
        initialMembers = isNamed ? List.of(folder.name().peer(folder.origin() != JoinMode.CREATED)) : List.of();
        UUID cluster = folder.cluster();
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(self)
                .setProperties(properties)
                .setStateMachine(machine)
                .setOption(RaftStorage.StartupOption.RECOVER);
        if (cluster != null) {
            group = RaftGroupId.valueOf(cluster);
            builder.setGroup(RaftGroup.valueOf(group, initialMembers));
        }
        server = builder.build();
        peerRpc = ClientFactory.cast(new GrpcFactory(new Parameters()))
                .newRaftClientRpc(client, RatisSettings.withShortRequestTimeout(properties, options));
    }

    void start() {
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            Throwable cause = e;
            while (cause.getCause() != null && cause.getCause().getMessage() != null) {
                cause = cause.getCause();
            }
            throw new HuckException.StartFailed(
                    "ERR Ratis can't start, at port " + GrpcConfigKeys.Server.port(properties) + ": "
                            + cause.getMessage(),
                    e);
        }
    }

    /** Adds this node to the Ratis group of a cluster whose members it does not know yet. */
    void joinCluster(UUID cluster) throws IOException {
        RaftGroupId id = RaftGroupId.valueOf(cluster);
        RaftClientReply reply = server.groupManagement(GroupManagementRequest.newAdd(
                client, self, callIds.incrementAndGet(), RaftGroup.valueOf(id, initialMembers), false));
        if (!reply.isSuccess()) {
            throw new IOException("Ratis does not take part in the cluster", reply.getException());
        }
        group = id;
    }

    /**
     * Returns this node's Ratis division, its replica of the group; empty before the node has a cluster, and after
     * Ratis has stopped.
     */
    Optional<Division> division() {
        RaftGroupId id = group;
        try {
            // Ratis closes the division when this node is removed from the cluster.
            return id == null
                    ? Optional.empty()
                    : Optional.of(server.getDivision(id))
                            .filter(division -> division.getInfo().isAlive());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether Ratis has closed the division, as it does when a node that is no member misses its leader. */
    boolean hasLeftCluster() {
        return group != null && division().isEmpty();
    }

    /**
     * Reads a value from this node's Ratis division; empty if there is no division or the read fails. Ratis checks its
     * state for consistency without a lock, so it throws if the term ends or the log is closed during the read.
     */
    <T> Optional<T> queryDivision(Function<Division, T> question) {
        try {
            return division().map(question);
        } catch (IllegalStateException | IllegalArgumentException e) {
            LoggerFactory.getLogger("dev.huck.raft").debug("Ratis has no answer at the moment", e);
            return Optional.empty();
        }
    }

    /**
     * Returns the members. Avoids {@link Division#getGroup}, which throws while a learner is being promoted because it
     * finds that member twice.
     */
    List<RaftPeer> members() {
        return queryDivision(Division::getRaftConf).stream()
                .flatMap(all ->
                        Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER).map(all::getCurrentPeers))
                .flatMap(Collection::stream)
                .toList();
    }

    /** The number of members. A leader also counts the nodes that are joining. */
    int memberCount() {
        return Math.max(members().size(), followers().size() + 1);
    }

    /** Returns the current leader as far as this node knows; null if no leader is known. */
    @Nullable
    RaftPeerId leader() {
        return division().map(division -> division.getInfo().getLeaderId()).orElse(null);
    }

    boolean isLeader() {
        return division().map(division -> division.getInfo().isLeader()).orElse(false);
    }

    /** Whether this node is the leader and has applied all entries that earlier leaders committed. */
    boolean isLeaderReady() {
        return division().map(division -> division.getInfo().isLeaderReady()).orElse(false);
    }

    /** Returns the term in which this node leads; 0 if it does not lead. */
    long leaderTerm() {
        // Role and term can't be read together, and the node may lose and regain leadership between the two reads.
        long term = term();
        return isLeader() && term() == term ? term : 0;
    }

    long term() {
        return division().map(division -> division.getInfo().getCurrentTerm()).orElse(0L);
    }

    /** Returns the nodes to which this leader replicates, and whether each has responded within an election timeout. */
    Map<RatisMemberId, Boolean> followers() {
        Map<RatisMemberId, Boolean> answers = new HashMap<>();
        queryDivision(own -> own.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList())
                .orElse(List.of())
                .forEach(each -> answers.put(
                        RatisMemberId.of(each.getId()), each.getLastRpcElapsedTimeMs() < unresponsiveAfterMillis));
        return answers;
    }

    /**
     * Returns another voter that responds and could take over leadership; null if there is none, or this node is not
     * the leader.
     */
    @Nullable
    RaftPeerId successor() {
        Map<RatisMemberId, Boolean> answers = followers();
        return members().stream()
                .filter(member -> member.getStartupRole() == RaftPeerRole.FOLLOWER)
                .map(RaftPeer::getId)
                .filter(id -> answers.getOrDefault(RatisMemberId.of(id), false))
                .findAny()
                .orElse(null);
    }

    /**
     * If this node is the leader, ends its term: transfers leadership to a responsive voter, or else causes an
     * election.
     */
    void stepDown() throws IOException {
        server.transferLeadership(new TransferLeadershipRequest(
                client, self, group, callIds.incrementAndGet(), successor(), unresponsiveAfterMillis));
    }

    /**
     * Proposes an entry to the leader. Even if the call fails, the entry may have reached the log.
     *
     * @param number the call id; retries with the same leader reuse it, so that the leader appends the entry only once
     */
    CompletableFuture<RaftClientReply> write(long number, RatisProposalEnvelope entry) {
        Division division = division().orElse(null);
        RaftPeerId leader = leader();
        if (division == null || leader == null) {
            return CompletableFuture.failedFuture(new IOException("no leader is known"));
        }
        RaftClientRequest request = request(division, leader, number, RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(entry.encode()))
                .build();
        if (leader.equals(self)) {
            return submit(division, request);
        }
        peerRpc.addRaftPeers(division.getRaftConf().getAllPeers());
        return peerRpc.sendRequestAsyncUnordered(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                peerRpc.handleException(leader, failure, true);
            } else {
                promptCommitNotice(division);
            }
        });
    }

    /**
     * Commits a no-op entry, and returns its index in Huck's numbering. Every entry that was committed before this call
     * has a lower index.
     */
    CompletableFuture<Long> commitNoOp() {
        // An envelope of term 0 is valid in no term, and so belongs to no proposal.
        return write(callIds.incrementAndGet(), new RatisProposalEnvelope(0, 0, 0, LogEntryCodec.noop(0)))
                .thenCompose(reply -> reply.isSuccess()
                        ? CompletableFuture.completedFuture(reply.getLogIndex() + 1)
                        : CompletableFuture.failedFuture(new IOException("not committed", reply.getException())));
    }

    /**
     * Sends a Ratis read, which makes the leader send its commit index now instead of with the next heartbeat. The
     * reply is ignored: it does not prove that the leader still leads.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the read is sent only for its side effect
    private void promptCommitNotice(Division division) {
        submit(
                division,
                request(division, self, callIds.incrementAndGet(), RaftClientRequest.readRequestType())
                        .setMessage(Message.valueOf("read"))
                        .build());
    }

    private RaftClientRequest.Builder request(
            Division division, RaftPeerId to, long call, RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(to)
                .setGroupId(division.getMemberId().getGroupId())
                .setCallId(call)
                .setType(type);
    }

    /**
     * Submits a request directly to the division, because a call through the server would make the caller wait for
     * another thread.
     */
    private static CompletableFuture<RaftClientReply> submit(Division division, RaftClientRequest request) {
        try {
            return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the index of the last log entry in Huck's numbering, which is one higher than Ratis's. */
    long lastIndex() {
        return queryDivision(division -> division.getRaftLog().getNextIndex()).orElse(0L);
    }

    /** Asks the Ratis server of the node at an address for its identity, its cluster and that cluster's members. */
    GroupInfoReply describe(String address) throws IOException {
        try (RaftClient there = clientForAddress(RaftGroupId.randomId(), address)) {
            GroupManagementApi groups = there.getGroupManagementApi(ANY_PEER_ID);
            return groups.info(groups.list().getGroupIds().stream()
                    .findAny()
                    .orElseThrow(() -> new IOException(address + " belongs to no cluster")));
        } catch (StatusRuntimeException e) {
            // Ratis's other calls convert this gRPC exception themselves.
            throw new IOException(address + " does not answer: " + e.getMessage(), e);
        }
    }

    /**
     * Sends an invitation to a node of another cluster, and returns the result of {@link ClusterInvitationHandler#invited} on that node.
     */
    String invite(String address, RaftGroupId groupId, ClusterInvitationHandler.Invitation invitation)
            throws IOException {
        try (RaftClient there = clientForAddress(groupId, address)) {
            RaftClientReply reply = there.io().sendStaleRead(Message.valueOf(invitation.toString()), 0, ANY_PEER_ID);
            return reply.getMessage().getContent().toStringUtf8();
        }
    }

    /** Sends a command to another member's transport, and returns the answer. */
    CompletableFuture<String> askTransport(RaftPeer member, Command command) {
        Division division = division().orElse(null);
        if (division == null) {
            return CompletableFuture.failedFuture(new IOException("this node belongs to no cluster"));
        }
        RaftClientRequest.Type staleRead = RaftClientRequest.staleReadRequestType(0);
        RaftClientRequest request = request(division, member.getId(), callIds.incrementAndGet(), staleRead)
                .setMessage(RatisTransportRequest.encode(command))
                .build();
        peerRpc.addRaftPeers(List.of(member));
        return peerRpc.sendRequestAsyncUnordered(request)
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        peerRpc.handleException(member.getId(), failure, true);
                    }
                })
                .thenCompose(reply -> reply.isSuccess()
                        ? CompletableFuture.completedFuture(
                                reply.getMessage().getContent().toStringUtf8())
                        : CompletableFuture.failedFuture(new IOException("not answered", reply.getException())));
    }

    private RaftClient clientForAddress(RaftGroupId groupId, String address) {
        RaftPeer.Builder there =
                RaftPeer.newBuilder().setId(ANY_PEER_ID).setAddress(RatisMemberId.ratisAddress(address));
        return open(RaftGroup.valueOf(groupId, there.build()), NON_MEMBER_ATTEMPTS);
    }

    /** Opens a client for administration, which finds the leader itself. */
    RaftClient admin(RaftGroup of) {
        return open(of, ADMIN_ATTEMPTS);
    }

    private RaftClient open(RaftGroup of, int attempts) {
        return RaftClient.newBuilder()
                .setRaftGroup(of)
                .setProperties(properties)
                .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(
                        attempts, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS)))
                .build();
    }

    @Override
    public void close() {
        try {
            peerRpc.close();
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
