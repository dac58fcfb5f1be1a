package dev.huck.runtime.machine;

import dev.huck.common.ReplicaRecords;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.redis.RedisReadContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The context of a read: the log position and time after the last applied command, which may be in the middle of an
 * entry. The context also records how the read has used the time. State machine thread only.
 */
public final class CurrentReadContext implements RedisReadContext, ReplicaRecords.Source {
    final ExecutionObserver observer = new ExecutionObserver();
    boolean isNoTouch;
    BiConsumer<Duration, Supplier<Command>> proposals = (delay, write) -> {};
    Optional<ReplicaRecords> records = Optional.empty();

    private final LongSupplier leaderClock;
    private final LongSupplier ownClock;
    private long index;
    private long appliedNanos;
    private long leadNanos;
    /** The time that the current read sees. The log has this time, or a later one. */
    private long nanos;

    private boolean live;
    /** The leader's clock for the current read; -1 until the read asks for it, which few reads do. */
    private long leaderTime;

    private boolean usedUnloggedTime;
    private boolean askedForTime;

    CurrentReadContext(LongSupplier leaderClock, LongSupplier ownClock) {
        this.leaderClock = leaderClock;
        this.ownClock = ownClock;
    }

    void moveTo(long toIndex, long toNanos) {
        index = toIndex;
        appliedNanos = toNanos;
    }

    void setLead(long nanos) {
        leadNanos = nanos;
    }

    /**
     * Resets the context for the next read.
     *
     * @param isLive true if the leader's clock decides whether a time has passed; false if only replicated time decides
     */
    public void begin(boolean isLive) {
        nanos = appliedNanos;
        live = isLive;
        leaderTime = -1;
        usedUnloggedTime = false;
        askedForTime = false;
    }

    /** Resets the context for a read that runs just before a committed write, and so can't wait for a tick. */
    public void beginBefore(long writeNanos) {
        begin(false);
        nanos = Math.max(appliedNanos, writeNanos - 1);
    }

    /** Returns a context for the read that has just begun, which another thread may use. Its clocks stand still. */
    public CurrentReadContext copy() {
        long leader = leaderTime();
        long own = leader == 0 ? ownClock.getAsLong() : 0;
        CurrentReadContext copy = new CurrentReadContext(() -> leader, () -> own);
        copy.moveTo(index, appliedNanos);
        copy.setLead(leadNanos);
        copy.begin(live);
        copy.nanos = nanos;
        return copy;
    }

    /**
     * Whether the last read relied on a time that is not in the log yet. Such a read must run again after a tick has
     * logged that time.
     */
    public boolean usedUnloggedTime() {
        return usedUnloggedTime;
    }

    /** Whether the last read has called {@link #nanos}. */
    public boolean askedForTime() {
        return askedForTime;
    }

    @Override
    public Optional<ReplicaRecords> records() {
        return records;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long nanos() {
        askedForTime = true;
        return nanos;
    }

    @Override
    public long appliedNanos() {
        return appliedNanos;
    }

    @Override
    public long leadNanos() {
        return leadNanos;
    }

    @Override
    public long clock() {
        long now = leaderTime();
        return Math.max(now == 0 ? ownClock.getAsLong() + leadNanos : now, nanos);
    }

    private long leaderTime() {
        if (leaderTime < 0) {
            leaderTime = leaderClock.getAsLong();
        }
        return leaderTime;
    }

    @Override
    public boolean isPast(long time) {
        if (time <= nanos) {
            return true;
        }
        boolean past = live && time <= leaderTime();
        usedUnloggedTime |= past;
        return past;
    }

    @Override
    public void propose(Duration delay, Supplier<Command> write) {
        proposals.accept(delay, write);
    }

    @Override
    public void countLookup(boolean isHit) {
        observer.lookedUp(isHit);
    }

    @Override
    public boolean isNoTouch() {
        return isNoTouch;
    }
}
