package dev.huck.engine.ratis;

import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.ReplicatedTime;
import dev.huck.runtime.entry.TimeOfDay;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;

/** The {@link ReplicatedTime} of one group. It sees only committed entries, all of which a leader has before it stamps one. Thread-safe. */
final class RatisReplicatedTime {
    private static final long CHECK_INTERVAL_NANOS = 500_000_000L;

    private final NodeEnvironment environment;
    private final ClusterClock clock;
    private final IntSupplier protocol;
    private final ReplicatedTime time;
    private boolean isStopped;

    /** @param stamp the time of the snapshot from which the replica starts; 0 without one */
    RatisReplicatedTime(NodeEnvironment environment, ClusterClock clock, IntSupplier protocol, long stamp) {
        this.environment = environment;
        this.clock = clock;
        this.protocol = protocol;
        this.time = new ReplicatedTime(stamp, 0, environment.nanoTime());
    }

    boolean isClockKnown() {
        return clock.isKnown();
    }

    /** Gives a proposed entry its time and a random seed. */
    synchronized void stamp(byte[] payload) {
        time.stamped(
                payload,
                clock.read(),
                ThreadLocalRandom.current().nextLong(),
                environment.nanoTime(),
                protocol.getAsInt());
    }

    synchronized void onCommitted(byte[] payload) {
        if (LogEntryCodec.stamp(payload) != 0) {
            time.observe(payload, environment.nanoTime(), protocol.getAsInt());
        }
    }

    synchronized void onSnapshotReceived(long stamp) {
        time.observe(stamp, environment.nanoTime(), protocol.getAsInt());
    }

    synchronized long newestWallStamp() {
        return time.newestWallStamp();
    }

    /** Reports the lead to the node's clock, and runs a task whenever the log {@linkplain ReplicatedTime#isOutdated needs an entry}. */
    void checkPeriodically(EventThread thread, Runnable onOutdated) {
        if (reportLead()) {
            onOutdated.run();
        }
        thread.schedule(CHECK_INTERVAL_NANOS, () -> checkPeriodically(thread, onOutdated));
    }

    private synchronized boolean reportLead() {
        TimeOfDay wall = isStopped ? TimeOfDay.UNKNOWN : clock.read();
        long now = environment.nanoTime();
        clock.setLead(this, time.leadOver(wall, now, protocol.getAsInt()));
        return time.isOutdated(wall, now, protocol.getAsInt());
    }

    synchronized void stop() {
        isStopped = true;
        clock.setLead(this, 0);
    }
}
