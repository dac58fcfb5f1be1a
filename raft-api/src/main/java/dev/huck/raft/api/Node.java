package dev.huck.raft.api;

import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.VersionStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        return Engine.choose(options.engine(), options.directory()).open(options, machine);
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
    Groups groups();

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
    List<Metric> measurements();

    /**
     * Reads the {@linkplain Machine#measurements state machine's own metrics} between two commands. The metrics of this
     * node's replicas of other {@link Groups} have the label {@code group}.
     *
     * @return the metrics; none if the state machine is loading a snapshot, or stays busy for a second
     */
    CompletionStage<List<Metric>> machineMeasurements();

    /**
     * Finds out which nodes respond, and which groups are unavailable or endangered. Needs no leader.
     *
     * @return completed when the other nodes have answered or timed out
     */
    CompletionStage<ClusterHealth> clusterHealth();

    /**
     * Ends the hold of {@link Options#holdVersion} on all nodes, so that all groups use the newest versions of the running
     * program. The previous program can't return afterwards. Any node may be asked.
     *
     * @return completed when all groups use those versions. Fails with {@link HuckException.Rejected}, and changes
     *     nothing, if a node is down or runs another program. After {@link HuckException.OutcomeUnknown}, call this method again
     */
    CompletionStage<VersionStatus> raiseVersion();

    /**
     * Whether this node can serve clients.
     *
     * @return the results of the node's local checks; no other node is asked
     */
    Health health();

    /**
     * Asks a member for its status, because no node, not even the leader, knows the status of all members. The call
     * costs one short request and one short response.
     *
     * @param address the member's address, as in {@link NodeStatus#members}; may be this node's own
     * @return a stage that is completed within a second, on one of the node's threads; its value is empty if the member
     *     has not answered
     */
    CompletionStage<Optional<MemberReport>> report(String address);

    /**
     * Returns this node's recent events, the same events that a {@link NodeListener} receives.
     *
     * @return the newest events, oldest first; at most 200
     */
    List<PastEvent> pastEvents();

    /**
     * Returns the recent outages and moves of all the cluster's groups. A cluster with one group has none.
     *
     * @return the newest events, oldest first; at most 200
     */
    List<GroupEvent> pastGroupEvents();

    /**
     * Returns when the recent problems of all the cluster's nodes, links and zones began and ended.
     *
     * @return the newest events, oldest first; at most 200
     */
    List<ProblemEvent> pastProblemEvents();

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
    Runnable listen(String channel, MessageListener listener);

    /**
     * Runs a task whenever this node is the leader; see {@link LeaderTask}. {@link #close} waits up to five seconds for
     * the interrupted task to end.
     *
     * @param task the task
     * @return an action that interrupts the task's current run and prevents further runs; the action does not wait
     */
    Runnable whileLeader(LeaderTask task);

    /**
     * Transfers leadership if this node is the leader, completes pending work and stops. Idempotent. In a
     * {@link MessageListener} or a callback on one of the node's threads, this method returns before the node has
     * stopped.
     */
    @Override
    void close();

    /** Receives the messages of a pub/sub channel inside a node's process. Register it with {@link Node#listen}. */
    @FunctionalInterface
    interface MessageListener {

        /**
         * Called for each message that is published, by {@link WriteContext#publish} or by clients, in log order.
         *
         * <p><b>Threading.</b> Called on the state machine's thread: commands wait until this method returns, so pass slow
         * work to another thread. By the time this method returns, reads on this node see the write that published the
         * message. Waiting here for a reply of this node throws {@link IllegalStateException}.
         *
         * @param message the message, which must not be modified
         */
        void received(byte[] message);

        /**
         * Called when this node has loaded its state from a snapshot, and so has missed the messages that were published up
         * to that snapshot; or when messages may have been dropped because they did not fit into the node's memory. Read the
         * state to find out what changed.
         *
         * <p><b>Threading.</b> As for {@link #received}.
         */
        default void missed() {}
    }

    /**
     * The consensus engine, which replicates a {@link Machine} across nodes. Found with {@link java.util.ServiceLoader}.
     *
     * <p>An engine opens the {@link dev.huck.raft.api.spi.LogStore} and the {@link dev.huck.raft.api.spi.Transport}, elects leaders, replicates the log and applies it
     * to the {@link Machine}. It must provide the guarantees of {@link dev.huck.raft.api.Consistency} and
     * {@link dev.huck.raft.api.Durability}.
     */
    interface Engine {

        /**
         * The name for {@link Options#engine}.
         *
         * @return the name, in lower case
         */
        String name();

        /**
         * Opens a node.
         *
         * <p><b>Durability.</b> On return the node's identity is on disk. <b>Threading.</b> Called on the application's
         * thread. Returns once the node listens and its log is open, before a leader is known. <b>On failure.</b>
         * Everything opened is closed again, and nothing on disk is damaged.
         *
         * @param options the options
         * @param machine creates an empty state machine
         * @return the running node
         * @throws dev.huck.raft.api.HuckException if the node can't start; the message says what to change
         */
        Node open(Options options, Supplier<? extends Machine> machine);

        /**
         * Looks for reasons why {@link #open} would refuse the options or their directory. Changes nothing, takes no lock and
         * reads no log, so it may be called while the node runs.
         *
         * @param options the options
         * @throws HuckException.StartFailed with the message of {@link #open}; by default never
         */
        default void check(Options options) {}

        /**
         * Whether a directory contains a node of this engine. Decides which engine is used if the options name none.
         *
         * @param directory may not exist
         * @return true if {@link #open} would find a node there
         */
        default boolean existsIn(Path directory) {
            return false;
        }

        /**
         * Opens the directory of a stopped node.
         *
         * @param directory the node's directory
         * @return the open directory; the node can't be started until it is closed
         * @throws HuckException.StartFailed if the path is not a node's directory, can't be read, or is in use by a running
         *     node; or if this engine does not support offline access
         */
        default NodeDirectory directory(Path directory) {
            throw new HuckException.StartFailed(
                    "ERR the engine '" + name() + "' can't open the directory of a stopped node", null);
        }

        /**
         * Whether any engine has data in a directory.
         *
         * @param directory a node's directory, which need not exist
         * @return false if a node would start there without data
         */
        static boolean anyExistsIn(Path directory) {
            return Engines.all().stream().anyMatch(engine -> engine.existsIn(directory));
        }

        /**
         * Chooses the engine for a node.
         *
         * @param wanted the engine's name; empty for the engine that has data in the directory, or else for the default
         * @param directory the node's directory
         * @return the engine
         * @throws HuckException.StartFailed if there is no such engine
         */
        static Engine choose(String wanted, Path directory) {
            return Engines.choose(wanted, directory, Engines.all());
        }
    }
}
