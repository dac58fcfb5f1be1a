package dev.huck.runtime.apply;

import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.logging.AuditLog.Actor;
import dev.huck.runtime.queue.QueuedWrite;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Remembers who sent the forwarded writes that the leader has answered before this node has applied them. Only the
 * run of a script shows whether it needs an audit line. State machine thread only.
 */
final class RelayedWrites {
    /** A node that lags by more writes of its own clients forgets the oldest. */
    private static final int MAX_WRITES = 1 << 16;

    private record RelayedWrite(long index, CommandOrigin origin, Actor actor) {}

    private final ArrayDeque<RelayedWrite> writes = new ArrayDeque<>();

    /** @param index the write's entry, which this node has not applied */
    void add(QueuedWrite write, long index) {
        if (write.origin() != null && write.actor() != null) {
            if (writes.size() == MAX_WRITES) {
                writes.remove();
            }
            writes.add(new RelayedWrite(index, write.origin(), write.actor()));
        }
    }

    void removeApplied(long appliedIndex) {
        while (!writes.isEmpty() && writes.element().index <= appliedIndex) {
            writes.remove();
        }
    }

    /** Returns who sent a write; null unless that is a client of this node. */
    @Nullable
    Actor actorOf(@Nullable CommandOrigin origin) {
        for (RelayedWrite write : writes) {
            if (write.origin.equals(origin)) {
                return write.actor;
            }
        }
        return null;
    }
}
