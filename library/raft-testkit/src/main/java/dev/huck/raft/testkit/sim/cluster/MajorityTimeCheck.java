package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.ClusterClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Checks the times of log entries against the hosts' wall clocks. While only one clock has been wrong, no entry is later or earlier than
 * the other clocks; after that, than any clock has been. Once the faults have ended, new entries have the time of the clocks again,
 * or a later one if no majority of the clocks confirms a time. All times are compared as offsets from virtual time.
 */
public final class MajorityTimeCheck {
    private static final long SECOND = 1_000_000_000L;

    /** The hosts' clocks start up to two seconds apart. */
    private static final long TOLERANCE_NANOS = 3 * SECOND;

    /** How long a jump of the clocks must last until a simulated node believes it. */
    static final long JUMP_DELAY_NANOS = 2 * SECOND;

    /** How long the nodes may take to compare their clocks again, and to believe them. */
    private static final long SETTLING_NANOS = 6 * SECOND + 3 * JUMP_DELAY_NANOS;

    private final SimWorld world;
    private final List<SimHost> hosts;
    private final boolean hasDrift;

    /** The offsets that each host's clock has had. */
    private final List<LongSummaryStatistics> offsets = new ArrayList<>();

    /** The offsets of clocks that were believed without a second one, by a single voter or beside an earlier release. */
    private final LongSummaryStatistics unconfirmed = new LongSummaryStatistics();

    private final Map<SimHost, Long> unconfirmedAt = new HashMap<>();
    private long latest = Long.MIN_VALUE;
    private long earliest = Long.MAX_VALUE;
    private long healedAt = Long.MAX_VALUE;
    private long newestStamp;
    private Configuration leadersConfiguration = Configuration.EMPTY;

    MajorityTimeCheck(SimWorld world, List<SimHost> hosts, boolean hasDrift) {
        this.world = world;
        this.hosts = hosts;
        this.hasDrift = hasDrift;
    }

    /** Takes note of the hosts' clocks. Call at the start, and after each jump. */
    public void onClocksSet() {
        for (int i = 0; i < hosts.size(); i++) {
            if (offsets.size() == i) {
                offsets.add(new LongSummaryStatistics());
            }
            offsets.get(i).accept(hosts.get(i).wall(0));
            Long believedAt = unconfirmedAt.get(hosts.get(i));
            if (believedAt != null && world.now() - believedAt < 3 * SETTLING_NANOS) {
                unconfirmed.accept(hosts.get(i).wall(0));
            }
        }
        long[] highs = offsets.stream()
                .mapToLong(LongSummaryStatistics::getMax)
                .sorted()
                .toArray();
        long[] lows = offsets.stream()
                .mapToLong(LongSummaryStatistics::getMin)
                .sorted()
                .toArray();
        long wrong = offsets.stream()
                .filter(clock -> clock.getMin() != clock.getMax())
                .count();
        int ignored = wrong == 1 && hosts.size() > 1 ? 1 : 0;
        latest = highs[highs.length - 1 - ignored];
        earliest = lows[ignored];
    }

    /** Records that a host's clock may be believed now without a second one. */
    void onUnconfirmed(SimHost host) {
        unconfirmedAt.put(host, world.now());
        unconfirmed.accept(host.wall(0));
    }

    void onLeader(Configuration configuration) {
        leadersConfiguration = configuration;
    }

    /** Records that all nodes reach each other again, and that no clock will jump any more. */
    public void onHealed() {
        healedAt = world.now();
    }

    void appended(LogEntry entry) {
        long stamp = LogEntryCodec.stamp(entry.payload());
        if (stamp <= newestStamp || offsets.isEmpty()) {
            return; // Only a leader's new entry can have the newest timestamp.
        }
        newestStamp = stamp;
        long now = world.now();
        // A node without a majority continues by its monotonic clock, which runs up to twice as fast as it should.
        long tolerance = TOLERANCE_NANOS + (hasDrift ? now : 0);
        long ahead = stamp - now - Math.max(latest, unconfirmed.getMax());
        if (ahead > tolerance) {
            violated("one clock can't advance time", entry, ahead, "later than the clocks that count");
        }
        if (LogEntryCodec.type(entry.payload()) != LogEntryCodec.COMMANDS) {
            return;
        }
        long wall = LogEntryCodec.wallStamp(entry.payload()) - now;
        long behind = Math.min(earliest, unconfirmed.getMin()) - wall;
        // Until a restarted node has read another clock, it does not know how long it was down.
        if (behind > TOLERANCE_NANOS + now) {
            violated("one clock can't set time back", entry, behind, "earlier than the clocks that count");
        }
        if (now - SETTLING_NANOS > healedAt) {
            LongSummaryStatistics clocks =
                    hosts.stream().mapToLong(host -> host.wall(0)).summaryStatistics();
            long off = Math.max(wall - clocks.getMax(), clocks.getMin() - wall);
            if (off > tolerance && (wall < clocks.getMin() || canVotersConfirmATime())) {
                violated("wall time follows the clocks", entry, off, "off all clocks, after the faults have ended");
            }
        }
    }

    /** An even number of voters has no median if the two clocks in the middle disagree. */
    private boolean canVotersConfirmATime() {
        long[] clocks = hosts.stream()
                .filter(host -> leadersConfiguration.members().stream()
                        .anyMatch(member -> member.nodeId().equals(host.nodeId())
                                && leadersConfiguration.isVoter(member.storeId())))
                .mapToLong(host -> host.wall(0))
                .sorted()
                .toArray();
        return clocks.length == 0
                || clocks[clocks.length / 2] - clocks[(clocks.length - 1) / 2] <= ClusterClock.TOLERANCE_NANOS;
    }

    private void violated(String invariant, LogEntry entry, long nanos, String how) {
        world.violated(
                invariant,
                "entry " + entry.index() + " of term " + entry.term() + " is " + nanos / 1_000_000 + " ms " + how);
    }
}
