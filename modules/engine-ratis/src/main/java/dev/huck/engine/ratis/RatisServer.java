package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeFolder.Origin;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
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
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Ratis in this process, and the way to that of other members. Thread-safe. */
final class RatisServer implements AutoCloseable {
    /** The folder of Ratis's own files. */
    static final String LOG = "log";

    private static final int ADMIN_ATTEMPTS = 100;
    private static final int STRANGER_ATTEMPTS = 5;
    /** For a node of which only the address is known. */
    private static final RaftPeerId ANY = RaftPeerId.valueOf("any");

    private final RaftPeerId self;
    private final RaftProperties properties;
    /**
     * The members until there is a configuration in the log. A learner has to start as one: else it stands for election when the
     * leader is gone, and Ratis stops it for that.
     */
    private final List<RaftPeer> first;

    private final long silenceMillis;
    private final RaftServer server;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc others;
    private final AtomicLong calls = new AtomicLong(1L << 32);
    private volatile @Nullable RaftGroupId group;

    /**
     * Creates the server, not started.
     *
     * @param folder says who the node is, and which cluster it belongs to
     * @param machine applies what is committed
     */
    RatisServer(NodeFolder folder, Options options, String listen, Path data, StateMachine machine) throws IOException {
        self = folder.name().peerId();
        properties = RatisSettings.of(options, listen, data);
        silenceMillis = options.electionTimeoutMax().toMillis();
        boolean isNamed = folder.origin() != Origin.JOINED || options.learner();
        first = isNamed ? List.of(folder.name().peer(folder.origin() != Origin.CREATED)) : List.of();
        UUID cluster = folder.cluster();
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(self)
                .setProperties(properties)
                .setStateMachine(machine)
                .setOption(RaftStorage.StartupOption.RECOVER);
        if (cluster != null) {
            group = RaftGroupId.valueOf(cluster);
            builder.setGroup(RaftGroup.valueOf(group, first));
        }
        server = builder.build();
        others = ClientFactory.cast(new GrpcFactory(new Parameters()))
                .newRaftClientRpc(client, RatisSettings.impatient(properties, options));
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

    /** Takes part in a cluster from now on, of which this node knows nothing yet. */
    void enter(UUID cluster) throws IOException {
        RaftGroupId id = RaftGroupId.valueOf(cluster);
        RaftClientReply reply = server.groupManagement(GroupManagementRequest.newAdd(
                client, self, calls.incrementAndGet(), RaftGroup.valueOf(id, first), false));
        if (!reply.isSuccess()) {
            throw new IOException("Ratis does not take part in the cluster", reply.getException());
        }
        group = id;
    }

    /** This node's part of the cluster; empty before it belongs to one, and once Ratis has stopped. */
    Optional<Division> division() {
        RaftGroupId id = group;
        try {
            // It ends once this node is removed.
            return id == null
                    ? Optional.empty()
                    : Optional.of(server.getDivision(id))
                            .filter(division -> division.getInfo().isAlive());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Reads from this node's part of the cluster; empty if there is none, or no answer at the moment. Ratis checks that its state
     * is consistent without holding a lock: it throws if the term ends, or the log is closed, while it is asked.
     */
    <T> Optional<T> ask(Function<Division, T> question) {
        try {
            return division().map(question);
        } catch (IllegalStateException | IllegalArgumentException e) {
            LoggerFactory.getLogger("dev.huck.raft").debug("Ratis has no answer at the moment", e);
            return Optional.empty();
        }
    }

    /** Not {@link Division#getGroup}, which throws while a learner is being promoted: it has that one twice. */
    List<RaftPeer> members() {
        return ask(Division::getRaftConf).stream()
                .flatMap(all ->
                        Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER).map(all::getCurrentPeers))
                .flatMap(Collection::stream)
                .toList();
    }

    /** The number of members. A leader also counts the nodes that are joining. */
    int size() {
        return Math.max(members().size(), followers().size() + 1);
    }

    /** The member that leads, as far as this node knows. */
    @Nullable
    RaftPeerId leader() {
        return division().map(division -> division.getInfo().getLeaderId()).orElse(null);
    }

    boolean isLeader() {
        return division().map(division -> division.getInfo().isLeader()).orElse(false);
    }

    /** Whether this node leads and has applied what earlier leaders have committed. */
    boolean leads() {
        return division().map(division -> division.getInfo().isLeaderReady()).orElse(false);
    }

    long term() {
        return division().map(division -> division.getInfo().getCurrentTerm()).orElse(0L);
    }

    /** The nodes to which this one sends its log, and whether each has answered within an election timeout. */
    Map<MemberName, Boolean> followers() {
        Map<MemberName, Boolean> answers = new HashMap<>();
        ask(own -> own.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList())
                .orElse(List.of())
                .forEach(each ->
                        answers.put(MemberName.of(each.getId()), each.getLastRpcElapsedTimeMs() < silenceMillis));
        return answers;
    }

    /** Another voter that answers; null if there is none, or this node does not lead. */
    @Nullable
    RaftPeerId successor() {
        Map<MemberName, Boolean> answers = followers();
        return members().stream()
                .filter(member -> member.getStartupRole() == RaftPeerRole.FOLLOWER)
                .map(RaftPeer::getId)
                .filter(id -> answers.getOrDefault(MemberName.of(id), false))
                .findAny()
                .orElse(null);
    }

    /** If this node leads, ends its term: in favour of a voter that answers, or else by an election. */
    void handOver() throws IOException {
        server.transferLeadership(new TransferLeadershipRequest(
                client, self, group, calls.incrementAndGet(), successor(), silenceMillis));
    }

    /**
     * Proposes an entry to the leader. If nothing comes of it, the entry may be in the log all the same.
     *
     * @param number the same for each attempt with the same leader, who then takes only one
     */
    @SuppressWarnings("FutureReturnValueIgnored") // of the read, which is for its effect
    CompletableFuture<RaftClientReply> write(long number, Envelope entry) {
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
        others.addRaftPeers(division.getRaftConf().getAllPeers());
        return others.sendRequestAsyncUnordered(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                others.handleException(leader, failure, true);
            } else {
                read(); // Else this node would hear with the next heartbeat only that the entry is committed.
            }
        });
    }

    /** Asks the leader how far the log is. The reply comes once this node has handed over all entries up to there. */
    CompletableFuture<RaftClientReply> read() {
        Division division = division().orElse(null);
        return division == null
                ? CompletableFuture.failedFuture(new IOException("no leader is known"))
                : submit(
                        division,
                        request(division, self, calls.incrementAndGet(), RaftClientRequest.readRequestType())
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

    /** Through the server itself the caller would wait for another thread. */
    private static CompletableFuture<RaftClientReply> submit(Division division, RaftClientRequest request) {
        try {
            return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The last entry that is in the log, by the machine's numbers. */
    long lastIndex() {
        return ask(division -> division.getRaftLog().getNextIndex()).orElse(0L);
    }

    /** Asks the Ratis of a node who it is, which cluster it belongs to, and who else does. */
    GroupInfoReply describe(String address) throws IOException {
        try (RaftClient there = stranger(RaftGroupId.randomId(), address)) {
            GroupManagementApi groups = there.getGroupManagementApi(ANY);
            return groups.info(groups.list().getGroupIds().stream()
                    .findAny()
                    .orElseThrow(() -> new IOException(address + " belongs to no cluster")));
        } catch (StatusRuntimeException e) {
            throw new IOException(
                    address + " does not answer: " + e.getMessage(), e); // Other calls convert it themselves.
        }
    }

    /** Invites a node that belongs to a cluster; returns what {@link Founder#invited} does there. */
    String invite(String address, RaftGroupId its, Founder.Invitation invitation) throws IOException {
        try (RaftClient there = stranger(its, address)) {
            RaftClientReply reply = there.io().sendStaleRead(Message.valueOf(invitation.toString()), 0, ANY);
            return reply.getMessage().getContent().toStringUtf8();
        }
    }

    private RaftClient stranger(RaftGroupId its, String address) {
        RaftPeer.Builder there = RaftPeer.newBuilder().setId(ANY).setAddress(MemberName.ratisAddress(address));
        return open(RaftGroup.valueOf(its, there.build()), STRANGER_ATTEMPTS);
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
            others.close();
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
