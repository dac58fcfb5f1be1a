package dev.huck.raft.core.contract;

import dev.huck.raft.api.spi.LogPosition;
import java.util.List;

/** Replicates clients' commands, as seen by what serves the clients. Thread-safe; never blocks. */
public interface Replicator {

    /**
     * Takes a connection's writes, and its reads that need the leader.
     *
     * @param requests in the connection's order, never modified afterwards; each is answered through the {@link
     *     ReplicatedMachine}
     */
    void submit(List<? extends Request> requests);

    /**
     * The client of a forwarded command has left. If the command waits for others, it ends. Only an engine that
     * {@link #forwards} has to do something.
     *
     * @param request one that may wait
     */
    default void abandoned(Request request) {}

    /**
     * Whether the leader's lease of a term still holds.
     *
     * @param term the term in which a read was admitted
     * @return true if this node has led without interruption since then and its lease has not expired
     */
    boolean leaseValid(long term);

    /** @return whether this node leads, as far as it knows */
    boolean leads();

    /**
     * Whether every command that waits for others came through a connection to this node, of a client or of another node. That holds
     * for a leader to which the others forward, but not if each node proposes for itself.
     *
     * @param term that of the last entry that was applied
     * @return true only if this node leads in that term
     */
    default boolean answersAllWaiting(long term) {
        return false;
    }

    /** @return whether this node will see how the writes end that it has proposed itself and that wait for others */
    default boolean isServed() {
        return leads();
    }

    /** @return true if the commands of this node's clients are forwarded to the leader, which is another node */
    default boolean forwards() {
        return false;
    }

    /** @return true if a write can be forwarded to the leader, which is another node, whether or not clients' writes are */
    default boolean canForward() {
        return forwards();
    }

    /**
     * How long a client's command should wait for a leader to be elected.
     *
     * @return nanoseconds from the command's arrival, as configured; 0 if a leader is known, or waiting is pointless
     */
    long leaderPatience();

    /**
     * How long to wait for the leader's commit index.
     *
     * @return nanoseconds: the cluster's minimum election timeout, as waiting longer is pointless
     */
    long stalePatience();

    /** Asks the leader for its commit index; answered by {@link ReplicatedMachine#upToDate}, if at all. */
    void refresh();

    // ---- events of the machine

    /**
     * The machine has applied entries.
     *
     * @param index the last one
     */
    void applied(long index);

    /**
     * The machine is applying the first entry of a term, which ends the commands that wait for others.
     *
     * @param term the term
     * @param ranks the {@linkplain Request#rank ranks} with which their nodes will send them again
     */
    default void released(long term, List<Long> ranks) {}

    /**
     * The machine failed and its state is suspect. It applies nothing until {@link #machineRestarted}.
     *
     * @param cause what was thrown
     * @param index the entry at which it failed, which is not applied
     */
    void machineFailed(Throwable cause, long index);

    /** The machine's state is suspect, though it has not failed. It applies nothing until {@link #machineRestarted}. */
    void machineDistrusted();

    /**
     * The machine was rebuilt from the newest snapshot. The entries after it must be sent again.
     *
     * @param appliedIndex the last entry that the rebuilt state covers
     * @param told what the last snapshot covered that it was told to restore; 0 for none
     */
    void machineRestarted(long appliedIndex, long told);

    /**
     * This node's machine and others have diverged. Never called with {@link NoMail}.
     *
     * @param divergence since when, and on which node
     * @param again whether this node's machine had already been rebuilt because of it
     */
    default void diverged(Divergence divergence, boolean again) {}

    /**
     * A snapshot of the machine is durable.
     *
     * @param position what it covers
     */
    void snapshotSaved(LogPosition position);

    /**
     * A requested snapshot was not taken.
     *
     * @param reason for people, without a code word
     */
    void snapshotAbandoned(String reason);
}
