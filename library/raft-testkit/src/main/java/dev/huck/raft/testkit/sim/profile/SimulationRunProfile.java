package dev.huck.raft.testkit.sim.profile;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.ConsensusLimits;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The random settings of a simulation run: kinds and rates of faults, speed of disks and networks, and the clients'
 * behaviour. Runs differ a lot on purpose, because a constant mix of all faults would hide the effects of single
 * faults.
 */
public final class SimulationRunProfile {
    private static final long MILLI = 1_000_000L;

    /** The rate of each kind of fault. This is an array for speed, because it is read several times per event. */
    private final double[] rates = new double[SimFaultKind.values().length];

    private final Set<SimFaultKind> happened = EnumSet.noneOf(SimFaultKind.class);

    // ---- the cluster

    /** Number of voters in the initial cluster. */
    public int voters = 3;
    /** Number of additional hosts that are not initially members. */
    public int spares;
    /** Whether the cluster has further groups. */
    public boolean hasGroups;
    /** The nodes' zones and priorities. */
    public SimPlacementProfile placement = SimPlacementProfile.NONE;
    /** The nodes' read consistency. */
    public Consistency consistency = Consistency.HIGH;
    /** The cluster's durability. */
    public Durability durability = Durability.HIGH;
    /** Whether followers serve reads after asking the leader. */
    public boolean followerReads;
    /** Whether followers forward commands to the leader. */
    public boolean forward;
    /** Whether leaders let other members send snapshots. */
    public boolean snapshotsFromMembers;
    /** The probability that a client changes its read settings before a batch. */
    public double readSettingsChangeRate;
    /** The nodes' limits, usually tiny. */
    public ConsensusLimits limits = ConsensusLimits.DEFAULT;
    /**
     * The memory budget for clients' commands, often so small that commands are refused and replies can't be buffered.
     */
    public long memory = 1 << 20;
    /** Log bytes between snapshots. */
    public long snapshotBytes = 1 << 20;

    // ---- the network and the disks

    /** The minimum network delay of a frame, in nanoseconds. */
    public long minDelay = 10_000;
    /** The average additional network delay of a frame, in nanoseconds. */
    public long meanDelay = MILLI;
    /** Average duration of a sync. */
    public long syncNanos = MILLI;
    /** The duration of the phase in which faults are injected. */
    public long faultPhaseNanos = MILLI;

    // ---- the clients

    /** Number of clients. */
    public int clients;
    /** Maximum number of commands in a batch. */
    public int pipeline = 1;
    /** The average time between a client's batches. */
    public long thinkNanos = MILLI;
    /** Whether clients use append-only lists instead of integer registers. */
    public boolean lists;
    /** Whether clients use queues with blocking takes and expiring elements. */
    public boolean queues;
    /** The fraction of operations that are reads. */
    public double reads;

    /** Number of additional clients that only read, with a staleness bound. */
    public int readers;

    /** Clients send no new commands before this time. */
    public long silentUntil;

    /** The settings of the clients that use sessions. */
    public SimClientSessionProfile sessions = SimClientSessionProfile.NONE;

    /** Creates a profile without clients and faults. */
    public SimulationRunProfile() {}

    /** Chooses the settings of a run. The allowed kinds of faults do not influence any other setting. */
    public static SimulationRunProfile draw(SimWorld world, Set<SimFaultKind> kinds) {
        return draw(world, kinds, false);
    }

    /** Like {@link #draw(SimWorld, Set)}, for a cluster with one group or with several. */
    public static SimulationRunProfile draw(SimWorld world, Set<SimFaultKind> kinds, boolean hasGroups) {
        SimRandom random = world.random("profile");
        SimulationRunProfile drawn = new SimulationRunProfile();
        boolean rough = random.chance(0.5);
        drawn.voters = voters(random.nextInt(20));
        drawn.spares = random.chance(0.4) ? 1 : 0;
        drawn.consistency = consistency(random);
        drawn.limits = limits(random);
        drawn.snapshotBytes = 2_000 + random.nextLong(30_000);
        drawn.minDelay = 20_000 + random.nextLong(200_000);
        drawn.meanDelay = 100_000 + random.nextLong(rough ? 8 * MILLI : MILLI);
        drawn.syncNanos = 50_000 + random.nextLong(3 * MILLI);
        drawn.faultPhaseNanos = 20_000 * MILLI + random.nextLong(12_000 * MILLI);
        drawn.clients = 3 + random.nextInt(3);
        drawn.pipeline = 1 + random.nextInt(8);
        drawn.thinkNanos = 20 * MILLI + random.nextLong(150 * MILLI);
        drawn.reads = 0.2 + random.nextDouble() * 0.5;
        drawn.sessions = SimClientSessionProfile.draw(world.random("sessions"));
        drawn.lists = random.chance(0.15);
        drawn.queues = !drawn.lists && world.random("queues").chance(0.15);
        drawn.durability = durability(world.random("durability"));
        SimRandom reading = world.random("reading");
        drawn.followerReads = reading.chance(0.5);
        drawn.forward = reading.chance(0.4);
        drawn.readSettingsChangeRate = reading.chance(0.6) ? 0.05 + reading.nextDouble() * 0.3 : 0;
        SimRandom readers = world.random("readers");
        drawn.readers = readers.chance(0.4) ? 1 + readers.nextInt(2) : 0;
        drawn.snapshotsFromMembers = world.random("snapshot sources").nextBoolean();
        SimRandom sizes = world.random("memory");
        if (sizes.nextInt(3) == 0) {
            drawn.memory = 1_000 + sizes.nextLong(30_000);
        }
        if (hasGroups) {
            drawn.addGroups(world.random("groups"));
        }
        for (SimFaultKind kind : SimFaultKind.values()) {
            double rate = kind.draw(world.random("rate of " + kind.label()));
            boolean may =
                    kinds.contains(kind) && (drawn.durability == Durability.HIGH || !kind.destroysData(hasGroups));
            drawn.rate(kind, may && kind.occursIn(hasGroups) ? rate : 0);
        }
        return drawn;
    }

    /** Runs with groups are shorter, because each second has more events. */
    private void addGroups(SimRandom random) {
        hasGroups = true;
        voters = 3 + random.nextInt(4 - spares);
        faultPhaseNanos = 5_000 * MILLI + random.nextLong(5_000 * MILLI);
        snapshotBytes = 1_000 + random.nextLong(6_000);
        clients = 2 + random.nextInt(2);
        thinkNanos = 60 * MILLI + random.nextLong(200 * MILLI);
        lists = false;
        queues = false;
        readers = 0;
        readSettingsChangeRate = 0;
    }

    /** Gives a run with groups zones and priorities. Some runs with zones get more nodes than may vote. */
    public void addPlacement(SimRandom random) {
        int more = random.chance(0.3) ? 1 + random.nextInt(3) : 0;
        placement = SimPlacementProfile.draw(random, voters + spares + more);
        voters += placement.hasZones() ? more : 0;
    }

    /**
     * Returns the rate of a kind of fault.
     *
     * @return a probability, or the average milliseconds between two faults; 0 for never
     */
    @SuppressWarnings("EnumOrdinal") // the ordinal is never stored outside this run
    public double rate(SimFaultKind kind) {
        return rates[kind.ordinal()];
    }

    /** Decides at random whether a fault whose rate is a probability occurs now. */
    public boolean happens(SimRandom random, SimFaultKind kind) {
        boolean does = random.chance(rate(kind));
        if (does) {
            happened.add(kind);
        }
        return does;
    }

    /** Records that a kind of fault has occurred. */
    public void happened(SimFaultKind kind) {
        happened.add(kind);
    }

    /** Returns the kinds of faults that have occurred. */
    public Set<SimFaultKind> happened() {
        return happened;
    }

    /**
     * Whether the run has a feature that most runs lack.
     *
     * @param what {@code queues}, {@code groups}, {@code forward} or the {@linkplain SimFaultKind#label label} of a kind of fault
     */
    public boolean has(String what) {
        return switch (what) {
            case "queues" -> queues;
            case "groups" -> hasGroups;
            case "forward" -> forward;
            default -> rate(SimFaultKind.of(what)) > 0;
        };
    }

    /** Whether clocks stay within the configured drift, which leases and staleness bounds rely on. */
    public boolean isDriftWithinBound() {
        return rate(SimFaultKind.WILD_CLOCK) == 0;
    }

    /**
     * Returns the consistency that reads are checked for. Without accurate clocks, reads at {@code MEDIUM} may return
     * any committed state.
     */
    public Consistency guaranteedConsistency(Consistency asked) {
        return asked == Consistency.MEDIUM && !isDriftWithinBound() ? Consistency.LOW : asked;
    }

    /**
     * Returns the maximum time for which an entry may stay unsynced, in nanoseconds. It is only limited at MEDIUM, and
     * without hanging disks and paused processes.
     *
     * @return a second plus allowances for a late timer, a slow clock and a sync; {@link Long#MAX_VALUE} for no limit
     */
    public long syncWindow() {
        boolean isPromised = durability == Durability.MEDIUM
                && rate(SimFaultKind.PAUSE) == 0
                && rate(SimFaultKind.HANG) == 0
                && rate(SimFaultKind.GROUP_STALL) == 0
                && rate(SimFaultKind.SLOW_DISK) == 0
                && rate(SimFaultKind.WILD_CLOCK) == 0;
        return !isPromised ? Long.MAX_VALUE : (rate(SimFaultKind.LATE_TIMERS) > 0 ? 1_600 : 1_150) * MILLI;
    }

    @SuppressWarnings("EnumOrdinal")
    public SimulationRunProfile rate(SimFaultKind kind, double rate) {
        rates[kind.ordinal()] = rate;
        return this;
    }

    /** Maps a random choice to a number of voters: usually three or five, as in most real clusters. */
    private static int voters(int choice) {
        return switch (choice) {
            case 0 -> 1;
            case 1 -> 2;
            case 2, 3 -> 4;
            case 4 -> 6;
            case 5, 6 -> 7;
            case 7, 8, 9, 10, 11, 12 -> 3;
            default -> 5;
        };
    }

    private static ConsensusLimits limits(SimRandom random) {
        if (random.nextInt(4) == 0) {
            return ConsensusLimits.DEFAULT;
        }
        // Chunks are no smaller than this, because the largest snapshot has to be transferred within seconds.
        return new ConsensusLimits(
                50 + random.nextInt(2_000),
                200 + random.nextLong(8_000),
                1 + random.nextInt(16),
                random.nextBoolean() ? 0 : random.nextLong(10_000),
                200 + random.nextLong(8_000),
                0,
                0,
                0,
                200 + random.nextInt(400));
    }

    private static Durability durability(SimRandom random) {
        int choice = random.nextInt(10);
        return choice < 5 ? Durability.HIGH : choice < 8 ? Durability.MEDIUM : Durability.LOW;
    }

    private static Consistency consistency(SimRandom random) {
        int choice = random.nextInt(10);
        return choice < 6 ? Consistency.HIGH : choice < 9 ? Consistency.MEDIUM : Consistency.LOW;
    }

    /** Describes the profile for the trace. */
    @Override
    public String toString() {
        StringBuilder text =
                new StringBuilder(hasGroups ? "groups; " : lists ? "lists; " : queues ? "queues; " : "numbers; ");
        if (!placement.equals(SimPlacementProfile.NONE)) {
            text.append(placement).append("; ");
        }
        text.append(String.format(
                Locale.ROOT,
                "%d voters, %d spare; durability %s; reads at %s%s%s%s%s; frames take %.1f ms, syncs %.1f ms; %d"
                        + " clients send up to %d commands every %d ms, %.0f %% reads; %d only read; %d bytes for them;"
                        + " snapshots every %d bytes; %s; faults for %.1f s:",
                voters,
                spares,
                durability,
                consistency,
                followerReads ? ", on followers" : "",
                readSettingsChangeRate > 0 ? ", or as clients wish" : "",
                forward ? "; commands are forwarded" : "",
                snapshotsFromMembers ? "; members send snapshots" : "",
                (minDelay + meanDelay) / 1e6,
                syncNanos / 1e6,
                clients,
                pipeline,
                thinkNanos / MILLI,
                100 * reads,
                readers,
                memory,
                snapshotBytes,
                limits.equals(ConsensusLimits.DEFAULT) ? "default limits" : limits,
                faultPhaseNanos / 1e9));
        for (SimFaultKind kind : SimFaultKind.values()) {
            if (rate(kind) > 0) {
                text.append(' ').append(kind.label());
                text.append(
                        kind.isScheduled()
                                ? String.format(Locale.ROOT, " every %.0f ms,", rate(kind))
                                : String.format(Locale.ROOT, " %.4f,", rate(kind)));
            }
        }
        return text.substring(0, text.length() - 1);
    }
}
