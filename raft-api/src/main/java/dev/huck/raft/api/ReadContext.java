package dev.huck.raft.api;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/** The log position and replicated time of the state that a command sees. */
public interface ReadContext {

    /**
     * The index of the last applied entry; in a mutation, that of the entry being applied.
     *
     * @return the index, from 1; 0 before the first entry
     */
    long index();

    /**
     * The replicated time: the timestamp that the leader put into the entry, which is the same on every node.
     * Replicated time follows the majority of the nodes' clocks but never goes backwards or stands still, even across
     * leader changes, replays and restores. If the clocks are set back, it keeps a {@linkplain #leadNanos lead}.
     *
     * <p>In a read, the time has a resolution of 100 ms. If the last entry is older than that, the leader's current
     * time is first written to the log, and then the read runs again. So no later leader can undo a time that a read
     * has seen. If the log takes no entry, for example on a full disk, the read gets the time of the last entry.
     *
     * <p>A {@link Consistency#LOW} read waits for that entry only if the time is older than the read's staleness
     * bound. Otherwise it gets the time of the last entry, and the entry is written for later reads.
     *
     * @return nanoseconds since the epoch; 0 before the first stamped entry
     */
    long nanos();

    /**
     * The replicated time of the last applied command; in a mutation, that of the command being applied. Unlike
     * {@link #nanos}, this time stands still while there are no writes, and never makes a read wait.
     *
     * @return nanoseconds since the epoch, at most {@link #nanos}
     */
    long appliedNanos();

    /**
     * The replicated time.
     *
     * @return {@link #nanos} as an instant
     */
    default Instant now() {
        long nanos = nanos();
        return Instant.ofEpochSecond(Math.floorDiv(nanos, 1_000_000_000L), Math.floorMod(nanos, 1_000_000_000L));
    }

    /**
     * How far replicated time is ahead of the time of day, because the clocks were set back. Add the lead to an absolute time
     * from a client before comparing it with {@link #nanos}, and subtract the lead from a time that a client gets. Durations need
     * neither. A lead of up to a day shrinks by a second in every ten seconds.
     *
     * @return nanoseconds, the same on every node; usually 0
     */
    long leadNanos();

    /**
     * The time of day, which is {@link #now} without the {@linkplain #leadNanos lead}. It goes back when the clocks are set back.
     *
     * @return the time to compare with dates, and to show to people
     */
    default Instant wallTime() {
        return now().minusNanos(leadNanos());
    }

    /**
     * The current time, for reporting a remaining time such as a TTL. A read gets the clock of the node that answers
     * it, which advances even while there are no writes. A write gets {@link #nanos}.
     *
     * @return nanoseconds since the epoch, at least {@link #nanos}
     */
    long clock();

    /**
     * Whether a point in time has definitely passed: every later command, on every node and under every leader, will
     * agree. If the time has passed only by the node's clock, the leader's current time is first written to the log,
     * and then the read runs again. Use this method to decide whether something has expired, and {@link #clock} to
     * report the remaining time.
     *
     * @param nanos nanoseconds since the epoch
     * @return true if the time has passed
     */
    boolean isPast(long nanos);

    /**
     * Lets a read schedule a write, to replicate a fact that only this node has seen, such as which keys were accessed.
     * The node sends the write once, with all permissions, and discards the reply, so the write is lost if the node
     * stops or no leader is reached. In a write this method does nothing: every node executes the write, and can make
     * the change at once or in a {@linkplain Machine#tick tick}.
     *
     * @param delay how long to wait before sending the write, so that one write can cover many reads
     * @param write supplies the write command; called on the state machine's thread after the delay, and must not
     *     change replicated data
     */
    void propose(Duration delay, Supplier<Command> write);
}
