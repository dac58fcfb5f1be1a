package dev.huck.engine.ratis;

import dev.huck.raft.api.Options;
import dev.huck.runtime.entry.LogEntryCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** This node's replica of one Ratis group, and its connections to the other members. Thread-safe. */
final class RatisDivision {
    private final RatisServer server;
    private final RaftPeerId self;
    private final long unresponsiveAfterMillis;
    /** Each instance has its own client id and connections, because proposals are numbered from 1 in each. */
    private final ClientId client = ClientId.randomId();

    private final RaftClientRpc peerRpc;
    private final AtomicLong callIds = new AtomicLong(1L << 32);
    private final GroupIdentity folder;
    private volatile @Nullable RaftGroupId group;

    /** @param folder holds the node's identity and the group's cluster id */
    RatisDivision(RatisServer server, GroupIdentity folder, Options options) {
        this.server = server;
        self = folder.name().peerId();
        unresponsiveAfterMillis = options.electionTimeoutMax().toMillis();
        this.folder = folder;
        UUID cluster = folder.cluster();
        group = cluster == null ? null : RaftGroupId.valueOf(cluster);
        peerRpc = server.newRpc(client);
    }

    RatisServer server() {
        return server;
    }

    Duration electionTimeout() {
        return Duration.ofMillis(unresponsiveAfterMillis);
    }

    /** Adds this node to the default group of a cluster whose members it does not know yet. */
    void joinCluster(UUID cluster) throws IOException {
        RaftGroupId id = RaftGroupId.valueOf(cluster);
        server.addGroup(RaftGroup.valueOf(id, folder.initialMembers(false)));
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
                    : Optional.of(server.local().getDivision(id))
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
     * Whether the division takes no part in the group until it is started again. Besides a closed division, that is one
     * that was started during its join: Ratis finishes its start only under the next leader, in whose election it can't vote.
     */
    boolean needsRestart() {
        return hasLeftCluster()
                || (queryDivision(own -> own.getInfo().getLifeCycleState() == LifeCycle.State.STARTING)
                                .orElse(false)
                        && queryDivision(RatisDivision::hasAppliedOwnMembership).orElse(false));
    }

    /** The configuration is on disk once it is applied, and so the next start finds it. */
    private static boolean hasAppliedOwnMembership(Division own) {
        RaftConfiguration members = own.getRaftConf();
        return members.getPeer(own.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null
                && members.getPreviousPeers().isEmpty()
                && own.getInfo().getLastAppliedIndex() >= members.getLogEntryIndex();
    }

    /** Makes the only voter of a group with an empty log stand for election now, instead of after an election timeout. */
    void startFirstElection() throws IOException {
        RaftRpcRequestProto.Builder header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(self.toByteString())
                .setReplyId(self.toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RatisReplicator.requireWired(group).toByteString()));
        server.local()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setLeaderLastEntry(TermIndexProto.getDefaultInstance())
                        .build());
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
     * Returns the commit indexes of the nodes that are behind this leader. Omits the nodes that may need a snapshot,
     * because their indexes stand still during its transfer.
     */
    Map<RatisMemberId, Long> laggingFollowers() {
        return queryDivision(RatisDivision::findLagging).orElse(Map.of());
    }

    private static Map<RatisMemberId, Long> findLagging(Division own) {
        long first = own.getRaftLog().getStartIndex();
        long committed = own.getRaftLog().getLastCommittedIndex();
        Map<RatisMemberId, Long> lagging = new HashMap<>();
        for (CommitInfoProto each : own.getCommitInfos()) {
            long index = each.getCommitIndex();
            if (first >= 0 && index >= first && index < committed) {
                lagging.put(RatisMemberId.of(each.getServer()), index);
            }
        }
        return lagging;
    }

    /**
     * Returns another voter that responds and could take over leadership; null if there is none, or this node is not
     * the leader.
     */
    @Nullable
    RaftPeerId successor() {
        return successor(Set.of());
    }

    private @Nullable RaftPeerId successor(Set<RatisMemberId> excluded) {
        Map<RatisMemberId, Boolean> answers = followers();
        return members().stream()
                .filter(member -> member.getStartupRole() == RaftPeerRole.FOLLOWER)
                .map(RaftPeer::getId)
                .filter(id -> answers.getOrDefault(RatisMemberId.of(id), false))
                .filter(id -> !excluded.contains(RatisMemberId.of(id)))
                .findAny()
                .orElse(null);
    }

    /**
     * If this node is the leader, ends its term: transfers leadership to a responsive voter, or else causes an
     * election.
     */
    void stepDown() throws IOException {
        stepDown(Set.of());
    }

    /** Like {@link #stepDown()}, but transfers leadership to none of the given members. */
    void stepDown(Set<RatisMemberId> excluded) throws IOException {
        server.local()
                .transferLeadership(new TransferLeadershipRequest(
                        client, self, group, callIds.incrementAndGet(), successor(excluded), unresponsiveAfterMillis));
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
        RaftPeer peer = division.getRaftConf().getPeer(leader, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        if (peer == null) {
            // A joining member learns its leader before the configuration.
            return CompletableFuture.failedFuture(new IOException("the leader is no known member"));
        }
        peerRpc.addRaftPeers(List.of(peer));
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

    /** Sends a request to another member's state machine adapter, and returns the answer. */
    CompletableFuture<String> ask(RaftPeer member, Message request) {
        return staleRead(member, request, RaftLog.INVALID_LOG_INDEX)
                .thenCompose(reply -> reply.isSuccess()
                        ? CompletableFuture.completedFuture(
                                reply.getMessage().getContent().toStringUtf8())
                        : CompletableFuture.failedFuture(new IOException("not answered", reply.getException())));
    }

    /** Asks another node for its versions. It need not be a member yet, but must have a division of this group. */
    CompletableFuture<VersionReport> askVersions(RatisMemberId node, int inUse) {
        return ask(node.peer(false), PeerRequestHandler.versions(inUse)).thenApply(VersionReport::parse);
    }

    /** Finds out whether another member responds. Ratis itself refuses this read, so every build of Huck answers. */
    CompletableFuture<Boolean> responds(RaftPeer member) {
        return staleRead(member, Message.EMPTY, Long.MAX_VALUE)
                .thenApply(reply -> true)
                .orTimeout(unresponsiveAfterMillis, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> false);
    }

    private CompletableFuture<RaftClientReply> staleRead(RaftPeer member, Message message, long minIndex) {
        Division division = division().orElse(null);
        if (division == null) {
            return CompletableFuture.failedFuture(new IOException("this node belongs to no cluster"));
        }
        RaftClientRequest.Type staleRead = RaftClientRequest.staleReadRequestType(minIndex);
        RaftClientRequest request = request(division, member.getId(), callIds.incrementAndGet(), staleRead)
                .setMessage(message)
                .build();
        peerRpc.addRaftPeers(List.of(member));
        return peerRpc.sendRequestAsyncUnordered(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                peerRpc.handleException(member.getId(), failure, true);
            }
        });
    }

    /** Asks this node, as the leader, to change the members. Unlike Ratis's admin client, makes one attempt only. */
    CompletableFuture<RaftClientReply> setConfiguration(SetConfigurationRequest.Arguments change) throws IOException {
        return server.local()
                .setConfigurationAsync(
                        new SetConfigurationRequest(client, self, group, callIds.incrementAndGet(), change));
    }

    /** Closes the connections to the other members. */
    void closeConnections() throws IOException {
        peerRpc.close();
    }
}
