package dev.huck.raft.api;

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
     * @param machine creates an empty machine; called again whenever a snapshot is restored
     * @return the running node
     * @throws HuckException if it can't start; the message says what to change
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
     * @param machine creates an empty machine; called again whenever a snapshot is restored
     * @return the running node
     * @throws HuckException if it can't start; the message says what to change
     */
    static Node open(Options options, Supplier<? extends Machine> machine) {
        return Providers.engine(options.engine(), options.directory()).open(options, machine);
    }

    /**
     * Opens a client in this process. Each client behaves like a separate connection.
     *
     * @return the client
     */
    Client client();

    /**
     * The address at which clients and peers reach this node.
     *
     * @return host:port, with the actual port if 0 was requested
     */
    String address();

    /**
     * Waits until this node knows the leader, which may be itself. From then on commands are accepted. Commands of a
     * {@link #client} wait for an election of normal length anyway.
     *
     * @param patience the maximum time to wait
     * @return the leader's host:port; empty if none is known in time
     * @throws InterruptedException when interrupted
     * @throws HuckException.Stopped if the node has stopped; {@link #awaitClose} throws the reason
     */
    default Optional<String> awaitLeader(Duration patience) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            NodeStatus status = status();
            if (status.role() == Role.SHUTDOWN) {
                throw new HuckException.Stopped("ERR the node has stopped");
            }
            if (status.leader().isPresent()) {
                return status.leader();
            }
            if (patience.minusNanos(System.nanoTime() - began).compareTo(Duration.ZERO) <= 0) {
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
     * What there is to watch about this node: counters, gauges and histograms with their meanings. They are counted anyway
     * and read now, so ask as often as you like, such as once a second.
     *
     * @return the metrics, always in the same order; empty if the engine has none
     */
    default List<Metric> measurements() {
        return List.of();
    }

    /**
     * Whether this node can serve clients.
     *
     * @return what it knows; does not ask other nodes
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
     * Asks a member how it is: no node, not even the leader, knows that of all others. Costs both a short message.
     *
     * @param address the member's address, as in {@link NodeStatus#members}; may be this node's own
     * @return completed within a second, on one of the node's threads; empty if the member has not answered
     */
    default CompletionStage<Optional<MemberReport>> report(String address) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * What has happened to this node lately: the same as a {@link NodeListener} is told.
     *
     * @return the newest events, oldest first; at most 200
     */
    default List<PastEvent> pastEvents() {
        return List.of();
    }

    /**
     * Adds a running node that belongs to no cluster. It joins as a learner and becomes a voter once it has caught up.
     * Only works on the leader.
     *
     * @param address host:port of the new node
     * @return completed when it is a voter; exceptionally with a {@link HuckException}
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
     * Changes the membership atomically; see {@link MembershipChange}. Only works on the leader, with one change at a
     * time.
     *
     * <p>Fails with {@link HuckException.Busy} while another change is in progress, or if the new configuration could
     * not elect a leader without a voter that is currently unreachable or recovering. Fails with
     * {@link HuckException.Rejected} if the configuration is no longer the one that the change is based on.
     *
     * <p>If the leader changes, the new one completes the change. To cancel a change that is waiting for new members to
     * catch up, remove one of them.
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
     * @return completed when it is a voter; exceptionally as for {@link #changeMembers}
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
     * Transfers leadership to the given voter. Commands that arrive during the transfer are refused ({@code BUSY}).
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
     * @return completed with the last log index that it covers, once it is durable
     */
    CompletionStage<Long> snapshot();

    /**
     * Returns disk space that the log no longer needs to the file system.
     *
     * @return completed when done
     */
    CompletionStage<Void> shrinkLog();

    /**
     * Waits until the node has stopped, because of {@link #close} or a failure. A node that has run out of memory is
     * awaited for ten seconds at most; if it has not stopped by then, it may hold its port and directory until there is
     * memory again.
     *
     * @throws InterruptedException when interrupted
     * @throws HuckException if it stopped because of a failure
     */
    void awaitClose() throws InterruptedException;

    /**
     * Listens to a channel, as a client does that subscribes to it. For services that tell their own clients what has changed.
     *
     * @param channel the channel
     * @param listener gets its messages, from some point soon after this call on
     * @return ends that
     */
    default Runnable listen(String channel, MessageListener listener) {
        throw new UnsupportedOperationException("this engine does not pass messages on inside the process");
    }

    /** Transfers leadership if this node is the leader, completes pending work and stops. Idempotent. */
    @Override
    void close();
}
