package dev.huck.engine.ratis;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.ProgramSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.ClientFactory;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.client.api.GroupManagementApi;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** The node's Ratis server, which runs all groups, and the clients that administer other nodes. Thread-safe. */
final class RatisServer {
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
    private final Options options;
    private final RaftProperties properties;
    private final Parameters parameters;
    private final RaftServer server;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    /** The state machines of the groups other than the default group. */
    private final Map<RaftGroupId, StateMachine> machines = new ConcurrentHashMap<>();

    /**
     * Creates the server with the default group, without starting it.
     *
     * @param folder holds the node's identity and its cluster
     * @param machine applies the default group's committed entries
     */
    RatisServer(GroupIdentity folder, Options options, String listen, RatisStateMachineAdapter machine)
            throws IOException {
        this.options = options;
        self = folder.name().peerId();
        properties = RatisSettings.of(options, listen, options.directory());
        parameters = PeerSecretTls.parameters(options);
        if (machine.isOnDisk()) {
            RatisSettings.configureStateOnDisk(options, properties);
        }
        UUID cluster = folder.cluster();
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(self)
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachineRegistry(id -> ReplicaIdentityFile.isDefaultGroup(id)
                        ? machine
                        : Objects.requireNonNull(machines.get(id), "this node has no replica of that group"))
                .setOption(RaftStorage.StartupOption.RECOVER);
        if (cluster != null) {
            builder.setGroup(RaftGroup.valueOf(RaftGroupId.valueOf(cluster), folder.initialMembers(options.learner())));
        }
        server = builder.build();
    }

    void start() {
        try {
            server.start();
            for (RaftGroupId group : server.getGroupIds()) {
                ListenerRole.stopTimer(server.getDivision(group));
            }
        } catch (IOException | RuntimeException e) {
            rethrowRefusal(e);
            throw new HuckException.StartFailed(
                    "ERR Ratis can't start, at port " + GrpcConfigKeys.Server.port(properties) + ": " + rootMessage(e),
                    e);
        }
    }

    /** Throws Huck's own refusal to start, if Ratis has wrapped one in the given failure. */
    static void rethrowRefusal(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof HuckException.StartFailed refusal) {
                throw refusal;
            }
        }
    }

    /** Returns the message of the innermost cause that has one. */
    static String rootMessage(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && cause.getCause().getMessage() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }

    RaftServer local() {
        return server;
    }

    /** Opens connections to other nodes, with a short timeout for requests. */
    RaftClientRpc newRpc(ClientId owner) {
        return ClientFactory.cast(new GrpcFactory(parameters))
                .newRaftClientRpc(owner, RatisSettings.withShortRequestTimeout(properties, options));
    }

    // ---- this node's groups

    /** Starts this node's division of a group, with its files in the default group's folder. */
    synchronized void addGroup(RaftGroup group) throws IOException {
        RaftClientReply reply = server.groupManagement(
                GroupManagementRequest.newAdd(client, self, callIds.incrementAndGet(), group, false));
        if (!reply.isSuccess()) {
            throw new IOException("Ratis does not take part in the cluster", reply.getException());
        }
        ListenerRole.stopTimer(server.getDivision(group.getGroupId()));
    }

    /**
     * Starts this node's division of a group other than the default group. Ratis reads the name of its folder whenever it
     * adds a group, so the property names the replica's folder for the duration of this call.
     *
     * @param data the replica's folder
     */
    synchronized void addReplica(RaftGroup group, RatisStateMachineAdapter machine, Path data) throws IOException {
        RatisSettings.configureReplica(options, properties, machine.isOnDisk());
        RatisSettings.setFolder(properties, data);
        machines.put(group.getGroupId(), machine);
        try {
            addGroup(group);
        } catch (IOException | RuntimeException e) {
            machines.remove(group.getGroupId());
            machine.unlockStorage();
            throw e;
        } finally {
            RatisSettings.setFolder(properties, options.directory());
        }
    }

    /** Returns the number of running groups other than the default group. */
    int replicaCount() {
        return machines.size();
    }

    /** Stops a division that {@link #addReplica} has started, if any, and keeps its files. */
    void removeReplica(RaftGroupId group) throws IOException {
        if (machines.remove(group) != null) {
            server.groupManagement(
                    GroupManagementRequest.newRemove(client, self, callIds.incrementAndGet(), group, false, false));
        }
    }

    // ---- other nodes

    /** Asks the Ratis server of the node at an address for its identity, its default group and that group's members. */
    GroupInfoReply describe(String address) throws IOException {
        try (RaftClient there = clientForAddress(RaftGroupId.randomId(), address)) {
            GroupManagementApi groups = there.getGroupManagementApi(ANY_PEER_ID);
            return groups.info(groups.list().getGroupIds().stream()
                    .filter(ReplicaIdentityFile::isDefaultGroup)
                    .findAny()
                    .orElseThrow(() -> new IOException(address + " belongs to no cluster")));
        } catch (StatusRuntimeException e) {
            // Ratis's other calls convert this gRPC exception themselves.
            throw new IOException(address + " does not answer: " + rootMessage(e), e);
        }
    }

    /**
     * Sends an invitation to a node of another cluster, and returns the result of {@link ClusterInvitationHandler#invited} on that node.
     */
    String invite(String address, RaftGroupId groupId, ClusterInvitationHandler.Invitation invitation)
            throws IOException {
        return ask(address, groupId, Message.valueOf(invitation.toString()));
    }

    /** Asks the node at an address for its versions; empty if it does not answer, as a build without groups does not. */
    Optional<VersionReport> askVersions(String address, RaftGroupId groupId, int inUse) {
        try {
            return Optional.of(VersionReport.parse(ask(address, groupId, PeerRequestHandler.versions(inUse))));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether the member at an address says that its cluster chooses the voters, once it has more than five nodes. */
    boolean hasGroups(String address, RaftGroupId groupId) {
        try {
            return Boolean.parseBoolean(ask(address, groupId, PeerRequestHandler.hasGroupsRequest()));
        } catch (IOException e) {
            return false;
        }
    }

    /** Asks the node at an address for its program, which earlier builds do not report. */
    ProgramSummary askProgram(String address, RaftGroupId groupId) {
        try {
            return ProgramSummary.parse(ask(address, groupId, PeerRequestHandler.programRequest()));
        } catch (IOException e) {
            return ProgramSummary.UNKNOWN;
        }
    }

    private String ask(String address, RaftGroupId groupId, Message request) throws IOException {
        try (RaftClient there = clientForAddress(groupId, address)) {
            RaftClientReply reply = there.io().sendStaleRead(request, RaftLog.INVALID_LOG_INDEX, ANY_PEER_ID);
            return reply.getMessage().getContent().toStringUtf8();
        }
    }

    private RaftClient clientForAddress(RaftGroupId groupId, String address) {
        RaftPeer.Builder there =
                RaftPeer.newBuilder().setId(ANY_PEER_ID).setAddress(RatisMemberId.ratisAddress(address));
        return open(RaftGroup.valueOf(groupId, there.build()), null, NON_MEMBER_ATTEMPTS);
    }

    /**
     * Opens a client for administration.
     *
     * @param leader is asked first. Without it, the client begins at any member, and waits for one that hangs
     */
    RaftClient admin(RaftGroup of, @Nullable RaftPeerId leader) {
        return open(of, leader == null || of.getPeer(leader) == null ? null : leader, ADMIN_ATTEMPTS);
    }

    private RaftClient open(RaftGroup of, @Nullable RaftPeerId leader, int attempts) {
        RetryPolicy retries = RetryPolicies.retryUpToMaximumCountWithFixedSleep(
                attempts, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS));
        return RaftClient.newBuilder()
                .setRaftGroup(of)
                .setLeaderId(leader)
                .setProperties(properties)
                .setParameters(parameters)
                .setRetryPolicy(failure -> Context.current().isCancelled()
                        ? RetryPolicy.NO_RETRY_ACTION
                        : retries.handleAttemptFailure(failure))
                .build();
    }

    void close() throws IOException {
        server.close();
    }
}
