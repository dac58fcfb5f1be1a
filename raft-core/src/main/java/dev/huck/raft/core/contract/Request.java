package dev.huck.raft.core.contract;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.entry.Origin;
import org.jspecify.annotations.Nullable;

/** A client's command on its way through the {@link Replicator}, as far as that needs to know it. */
public interface Request {
    /** The {@link #rank} of a command that can't wait for others. */
    long NO_RANK = 0;

    /** The {@link #rank} of one that can, and has not done so yet. */
    long LAST_RANK = Long.MAX_VALUE;

    /** @return whether it is written to the log; else it is a read */
    boolean isWrite();

    /** @return the command; null once it is answered */
    @Nullable
    Command command();

    /** @return the consistency of a read; null for a write */
    @Nullable
    Consistency consistency();

    /** @return the index that must be applied before a read, at any consistency */
    long minIndex();

    /** @return the memory it uses, in bytes */
    long cost();

    /** @return its connection's number, unique within this run of the node */
    long connection();

    /** @return the only term in which it may be executed, if another node forwarded it; 0 for any */
    long term();

    /** @return by which the node of its client recognizes a forwarded write in the log; null if it can't */
    default @Nullable Origin origin() {
        return null;
    }

    /** @return for a write that has waited for others under an earlier leader, its place in the log then ({@code CommandId.packed}) */
    default long rank() {
        return NO_RANK;
    }

    /** @return whether it is forwarded to the leader, which is another node */
    boolean isForwarded();

    /**
     * Takes the command to forward it; the request then no longer holds it.
     *
     * @return the command; null if it was already taken
     */
    @Nullable
    Command takeOutgoing();

    /**
     * Whether it may be {@linkplain ReplicatedMachine#giveBack given back} if nobody can take it at the moment.
     *
     * @return false to refuse it instead
     */
    default boolean mayReturn() {
        return false;
    }

    /**
     * Whether all commands of its connection that were given back have been submitted again before it. If not, it has to
     * be given back, too, or it would overtake them.
     *
     * @return true if it may be taken
     */
    default boolean isInOrder() {
        return true;
    }

    /** It is being given back: later commands of its connection are not {@linkplain #isInOrder in order} now. */
    default void willReturn() {}
}
