package dev.huck.raft.api;

import dev.huck.raft.api.internal.PathNames;
import dev.huck.raft.api.internal.TransportCheck;
import dev.huck.raft.api.spi.Engine;
import dev.huck.raft.api.spi.Providers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A running node of a cluster, with its replica of the {@link Machine}. Thread-safe. */
public interface Node extends AutoCloseable {

    /**
     * Opens a node with the default {@link Options}: every write is synced, reads are linearizable.
     *
     * @param directory the node's own directory; created if missing
     * @param address host:port to listen on
     * @param machine creates an empty state machine; called again whenever a snapshot is restored
     * @return the running node
     * @throws HuckException if the node can't start; the message says what to change
     */
    static Node open(Path directory, String address, Supplier<? extends Machine> machine) {
        return open(Options.builder().directory(directory).address(address).build(), machine);
    }

    /**
     * Opens a node. Returns once the node listens, before it has found a leader or, with {@link Options#join}, joined
     * its cluster. Until then it refuses commands; see {@link #awaitLeader}. If joining fails, the node stops with a
     * {@link HuckException.StartFailed}, which {@link #awaitClose} throws and {@link NodeListener#ended} receives.
     *
     * @param options the options
     * @param machine creates an empty state machine; called again whenever a snapshot is restored
     * @return the running node
     * @throws HuckException if the node can't start; the message says what to change
     */
    static Node open(Options options, Supplier<? extends Machine> machine) {
        PathNames.check(options);
        Engine engine = Providers.engine(options.engine(), options.directory());
        TransportCheck.checkIfAny(options);
        return engine.open(options, machine);
    }

    /**
     * Opens a client in this process. Each client behaves like a separate connection.
     *
     * @return the client
     */
    Client client();

    /**
     * Returns the cluster's Raft groups. All other methods of this node refer to the group {@link Groups#DEFAULT}.
     *
     * @return the groups
     */
    default Groups groups() {
        throw new UnsupportedOperationException("this engine has only one group");
    }

    /**
     * The address at which clients and peers reach this node.
     *
     * @return host:port, with the actual port if 0 was requested
     */
    String address();

    /**
     * Waits until this node knows the leader, which may be itself. From then on commands are accepted. Calling this
     * method is optional: the commands of a {@link #client} wait long enough for a normal election.
     *
     * @param timeout the maximum time to wait
     * @return the leader's host:port; empty if none is known in time
     * @throws InterruptedException when interrupted
     * @throws HuckException.Stopped if the node has stopped; {@link #awaitClose} throws the reason
     */
    default Optional<String> awaitLeader(Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            NodeStatus status = status();
            if (status.role() == Role.SHUTDOWN) {
                throw new HuckException.Stopped("ERR the node has stopped");
            }
            if (status.leader().isPresent()) {
                return status.leader();
            }
            if (timeout.minusNanos(System.nanoTime() - began).compareTo(Duration.ZERO) <= 0) {
                return Optional.empty();
            }
            Thread.sleep(10);
        }
    }

    /**
     * The current state of the node and its cluster, as this node sees it.
     *
     * @return the status
     */
    NodeStatus status();

    /**
     * Counters since the node was opened: commands, entries, reads by level, rejections by reason, messages by type,
     * bytes, syncs, elections, snapshots. A counter that is still 0 may be missing. Also the current size of each
     * bounded queue in bytes, with its limit ({@code …_limit}). {@code peer_messages_dropped} counts messages from
     * peers that were dropped because too many were waiting.
     *
     * @return the current values, sorted by name
     */
    Map<String, Long> metrics();

    /**
     * Returns the node's counters, gauges and histograms with their descriptions, for monitoring. The node maintains
     * them in any case and this method only reads them, so it is cheap enough to call once a second.
     *
     * @return the metrics, always in the same order; empty if the engine has none. In a cluster with several {@link Groups},
     *     those of this node's replicas follow
     */
    default List<Metric> measurements() {
        return List.of();
    }

    /**
     * Reads the {@linkplain Machine#measurements state machine's own metrics} between two commands. The metrics of this
     * node's replicas of other {@link Groups} have the label {@code group}.
     *
     * @return the metrics; none if the state machine is loading a snapshot, or stays busy for a second
     */
    default CompletionStage<List<Metric>> machineMeasurements() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Finds out which nodes respond, and which groups are unavailable or endangered. Needs no leader.
     *
     * @return completed when the other nodes have answered or timed out
     */
    default CompletionStage<ClusterHealth> clusterHealth() {
        return CompletableFuture.failedFuture(
                new HuckException.Rejected("ERR this engine does not report the cluster's health"));
    }

    /**
     * Ends the hold of {@link Options#holdVersion} on all nodes, so that all groups use the newest versions of the running
     * program. The previous program can't return afterwards. Any node may be asked.
     *
     * @return completed when all groups use those versions. Fails with {@link HuckException.Rejected}, and changes
     *     nothing, if a node is down or runs another program. After {@link HuckException.OutcomeUnknown}, call this method again
     */
    default CompletionStage<VersionStatus> raiseVersion() {
        return CompletableFuture.failedFuture(new HuckException.Rejected("ERR this engine can't hold the version"));
    }

    /**
     * Whether this node can serve clients.
     *
     * @return the results of the node's local checks; no other node is asked
     */
    default Health health() {
        NodeStatus status = status();
        return new Health(List.of(
                new Health.Check(
                        "node", status.role() != Role.SHUTDOWN, status.role() == Role.SHUTDOWN ? "stopped" : "runs"),
                new Health.Check(
                        Health.LEADER,
                        status.leader().isPresent(),
                        status.leader().orElse("none is known"))));
    }

    /**
     * Asks a member for its status, because no node, not even the leader, knows the status of all members. The call
     * costs one short request and one short response.
     *
     * @param address the member's address, as in {@link NodeStatus#members}; may be this node's own
     * @return a stage that is completed within a second, on one of the node's threads; its value is empty if the member
     *     has not answered
     */
    default CompletionStage<Optional<MemberReport>> report(String address) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Returns this node's recent events, the same events that a {@link NodeListener} receives.
     *
     * @return the newest events, oldest first; at most 200
     */
    default List<PastEvent> pastEvents() {
        return List.of();
    }

    /**
     * Returns the recent outages and moves of all the cluster's groups. A cluster with one group has none.
     *
     * @return the newest events, oldest first; at most 200
     */
    default List<GroupEvent> pastGroupEvents() {
        return List.of();
    }

    /**
     * Returns when the recent problems of all the cluster's nodes, links and zones began and ended.
     *
     * @return the newest events, oldest first; at most 200
     */
    default List<ProblemEvent> pastProblemEvents() {
        return List.of();
    }

    /**
     * Adds a running node that belongs to no cluster. The new node joins as a learner and becomes a voter once it has
     * caught up. Only works on the leader.
     *
     * @param address host:port of the new node
     * @return completed when the new node is a voter; exceptionally with a {@link HuckException}
     */
    default CompletionStage<Void> addMember(String address) {
        return changeMembers(MembershipChange.builder().addVoter(address).build());
    }

    /**
     * Removes a member. Only works on the leader, which can remove itself.
     *
     * @param idOrAddress the member's id or address
     * @return completed when the change is committed; exceptionally with a {@link HuckException}
     */
    default CompletionStage<Void> removeMember(String idOrAddress) {
        return changeMembers(MembershipChange.builder().remove(idOrAddress).build());
    }

    /**
     * Changes the membership atomically, except on Ratis; see {@link MembershipChange}. Only works on the leader, with
     * one change at a time.
     *
     * <p>Fails with {@link HuckException.Busy} while another change is in progress, or if the new configuration could
     * not elect a leader without a voter that is currently unreachable or recovering. Fails with
     * {@link HuckException.Rejected} if the change is based on an outdated configuration.
     *
     * <p>If the leader changes, the new leader completes the change. To cancel a change that is waiting for new members
     * to catch up, remove one of those members.
     *
     * @param change the change
     * @return completed when the whole change is committed; exceptionally with a {@link HuckException}, which is
     *     {@link HuckException.OutcomeUnknown} if this node lost leadership, or if new members did not catch up in time
     */
    CompletionStage<Void> changeMembers(MembershipChange change);

    /**
     * Makes a learner a voter once it has caught up. Only works on the leader.
     *
     * @param idOrAddress the member
     * @return completed when the member is a voter; exceptionally as for {@link #changeMembers}
     */
    default CompletionStage<Void> promote(String idOrAddress) {
        return changeMembers(MembershipChange.builder().promote(idOrAddress).build());
    }

    /**
     * Makes a voter a learner, which keeps a copy of the data but counts in no quorum. Only works on the leader, which
     * can demote itself and then transfers leadership.
     *
     * @param idOrAddress the member
     * @return completed when the change is committed; exceptionally as for {@link #changeMembers}
     */
    default CompletionStage<Void> demote(String idOrAddress) {
        return changeMembers(MembershipChange.builder().demote(idOrAddress).build());
    }

    /**
     * Transfers leadership to the most up-to-date voter. Does nothing if this node is not the leader.
     *
     * @return completed when this node is no longer the leader; exceptionally if it still is after an election timeout
     */
    CompletionStage<Void> transferLeadership();

    /**
     * Transfers leadership to the given voter. Writes that arrive meanwhile wait until the transfer has ended.
     *
     * @param idOrAddress the voter
     * @return completed when that voter is the leader; exceptionally with {@link HuckException.NotLeader} if this node
     *     is not the leader, {@link HuckException.Rejected} if the member is unknown or not a voter,
     *     {@link HuckException.Busy} if it is unreachable, did not take over within an election timeout, or another
     *     node became leader
     */
    CompletionStage<Void> transferLeadership(String idOrAddress);

    /**
     * Takes a snapshot now.
     *
     * @return completed with the last log index that the snapshot covers, once the snapshot is durable
     */
    CompletionStage<Long> snapshot();

    /**
     * Returns disk space that the log no longer needs to the file system.
     *
     * @return completed when done
     */
    CompletionStage<Void> shrinkLog();

    /**
     * Waits until the node has stopped, because of {@link #close} or a failure. If the node has run out of memory, this
     * method waits ten seconds at most; a node that has not stopped by then may hold its port and directory until
     * memory is available again.
     *
     * @throws InterruptedException when interrupted
     * @throws HuckException if the node stopped because of a failure
     * @throws IllegalStateException if called on a thread that the node needs to stop
     */
    void awaitClose() throws InterruptedException;

    /**
     * Subscribes a listener in this process to a pub/sub channel. Meant for services that notify their own clients of
     * changes.
     *
     * @param channel the channel
     * @param listener receives the channel's messages, starting shortly after this call
     * @return an action that ends the subscription
     */
    default Runnable listen(String channel, MessageListener listener) {
        throw new UnsupportedOperationException("this engine does not pass messages on inside the process");
    }

    /**
     * Runs a task whenever this node is the leader; see {@link LeaderTask}. {@link #close} waits up to five seconds for
     * the interrupted task to end.
     *
     * @param task the task
     * @return an action that interrupts the task's current run and prevents further runs; the action does not wait
     */
    default Runnable whileLeader(LeaderTask task) {
        throw new UnsupportedOperationException("this engine does not run leader tasks");
    }

    /**
     * Transfers leadership if this node is the leader, completes pending work and stops. Idempotent. In a
     * {@link MessageListener} or a callback on one of the node's threads, this method returns before the node has
     * stopped.
     */
    @Override
    void close();
}
