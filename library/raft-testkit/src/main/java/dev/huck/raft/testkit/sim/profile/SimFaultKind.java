package dev.huck.raft.testkit.sim.profile;

import dev.huck.raft.testkit.sim.world.SimRandom;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The kinds of faults. For each run, the kinds and their rates are chosen at random, with a separate generator for each
 * kind, so that adding or disabling a kind does not affect the others.
 */
public enum SimFaultKind {
    /** Some frames take far longer than others. */
    DELAY(RateUnit.SHARE, 0.8, 0.001, 0.02, "network: frames that take far longer than others"),
    /** Some frames never arrive. */
    LOSS(RateUnit.SHARE, 0.4, 0, 0.08, "network: frames that never arrive"),
    /** Some frames arrive twice. */
    DUPLICATE(RateUnit.SHARE, 0.5, 0, 0.1, "network: frames that arrive twice"),
    /** Some frames overtake other frames on their link. */
    REORDER(RateUnit.SHARE, 0.5, 0, 0.3, "network: frames that overtake others"),
    /** A damaged copy of a frame arrives in addition to the frame. */
    DAMAGE(RateUnit.SHARE, 0.2, 0.002, 0.01, "network: frames of which a copy with a wrong bit arrives too"),
    /** Old frames are delivered again. */
    REPLAY(RateUnit.SHARE, 0.5, 0, 0.05, "network: old frames that arrive once more, across terms and restarts"),
    /**
     * Links are cut, for example all links of one node, one direction only, or those between two halves of the cluster.
     */
    PARTITION(
            RateUnit.EVERY,
            0.8,
            1_500,
            9_000,
            "network: links that are cut: around one node, one way, or between two halves"),
    /** A link delivers nothing for seconds, and then all delayed frames at once. */
    CLOG(
            RateUnit.EVERY,
            0.5,
            3_000,
            15_000,
            "network: links on which nothing arrives for up to five seconds, then all of it"),
    /** Frames arrive from another cluster or protocol version, with a very high term. */
    STRANGER(RateUnit.SHARE, 0.2, 0.0005, 0.005, "network: frames of another cluster, or of another protocol version"),
    /** The leader is isolated, and receives only replayed old frames. */
    GHOSTS(RateUnit.EVERY, 0.4, 3_000, 15_000, "network: the leader is cut off, and hears only old frames"),

    /** A process is killed: between events, inside an I/O operation, or before a sync takes effect. */
    CRASH(
            RateUnit.EVERY,
            0.95,
            800,
            5_000,
            "process: a node is killed between events, inside an operation, or right before a sync"),
    /** A crash also loses unsynced writes. */
    POWER_CUT(RateUnit.SHARE, 0.95, 0.3, 1, "process: crashes that lose, keep or tear unsynced writes"),
    /** The power fails within one write, between the sync of the log and the sync of the node file. */
    CUT_BETWEEN(
            RateUnit.EVERY,
            0.4,
            2_000,
            10_000,
            "process: the power fails between the syncs of the log and of the node file, in one write"),
    /** A node crashes again while it recovers from a crash. */
    CRASH_AGAIN(RateUnit.SHARE, 0.8, 0.05, 0.2, "process: a crash while the node recovers from a crash"),
    /** All processes are killed at once. */
    BLACKOUT(RateUnit.EVERY, 0.5, 8_000, 40_000, "process: all nodes are killed at once"),
    /** A process is paused, and its timers fire late. */
    PAUSE(RateUnit.EVERY, 0.65, 2_000, 12_000, "process: a node is paused for seconds, and its timers fire late"),

    /** Some syncs take up to seconds. */
    SLOW_DISK(RateUnit.SHARE, 0.3, 0.0005, 0.004, "disk: syncs that take seconds"),

    /** One sync takes many seconds, or never returns. */
    HANG(RateUnit.EVERY, 0.3, 5_000, 30_000, "disk: a sync that takes up to twenty seconds, or never returns"),
    /** A write to a file or to the log fails halfway. */
    WRITE_ERROR(RateUnit.EVERY, 0.25, 5_000, 30_000, "disk: a write that fails, half done"),
    /** A sync fails and its data is lost, although later syncs succeed. */
    SYNC_ERROR(
            RateUnit.EVERY,
            0.25,
            5_000,
            30_000,
            "disk: a sync that fails once, whose data is lost although the next succeeds"),
    /** All operations of a disk fail until the disk is replaced. */
    DEAD_DISK(
            RateUnit.EVERY, 0.15, 10_000, 40_000, "disk: nothing can be written or synced until the disk is replaced"),
    /** A disk is full for a while. */
    FULL_DISK(RateUnit.EVERY, 0.2, 5_000, 30_000, "disk: a disk is full for a while"),
    /** Bits flip in the node file or in snapshots. */
    ROT(
            RateUnit.EVERY,
            0.3,
            3_000,
            20_000,
            "disk: a bit flips in the node file or in snapshots, mostly in one of two copies, sometimes in both"),
    /** A member's disk is replaced by an empty one. */
    LOST_DISK(
            RateUnit.EVERY,
            0.2,
            8_000,
            40_000,
            "disk: a member loses its disk, is removed, and rejoins as a new member"),

    /** A node loses its log, but not its other files. */
    LOG_LOSS(RateUnit.EVERY, 0.2, 5_000, 20_000, "disk: a node's log is lost, but not its other files"),
    /** A synced entry becomes unreadable, or the end of a log is cut off. */
    LOG_ROT(
            RateUnit.EVERY,
            0.2,
            5_000,
            20_000,
            "disk: a synced entry of the log is damaged, or the log's end is missing"),
    /** A different synced entry becomes unreadable on each node. */
    SCATTERED_ROT(
            RateUnit.EVERY,
            0.2,
            5_000,
            20_000,
            "disk: a different synced entry is damaged on each node, and all restart"),
    /** Another fault hits a node whose log is under repair, or adjacent entries of two terms become unreadable. */
    REPAIR_FAULT(
            RateUnit.EVERY,
            0.1,
            3_000,
            8_000,
            "disk: a second fault during the repair of a log, or damage where a term begins"),
    /** All hosts lose power at once, at the end of the faults. */
    RACK_CUT(RateUnit.SHARE, 0.4, 1, 1, "disk: at the end all nodes lose power at once; only below durability HIGH"),

    /** Some timers fire late. */
    LATE_TIMERS(RateUnit.SHARE, 0.3, 0.001, 0.05, "clock: timers that fire up to 400 ms late"),
    /** A node restarts from an old copy of its disks. */
    OLD_COPY(RateUnit.EVERY, 0.3, 3_000, 15_000, "disk: a node comes back with an old copy of its disks"),

    /** The hosts' clocks run at slightly different rates. */
    DRIFT(RateUnit.SHARE, 0.5, 0.001, 0.045, "clock: monotonic clocks that run apart"),
    /** Clock rates differ by more than the configured bound, so leases are not safe. */
    WILD_CLOCK(
            RateUnit.SHARE,
            0.15,
            0.15,
            0.5,
            "clock: monotonic clocks that run apart by more than the bound, so that leases do not hold"),
    /** Wall clocks jump forward or back. */
    WALL_CLOCK(RateUnit.EVERY, 0.5, 4_000, 20_000, "clock: wall clocks that jump by up to an hour"),
    /** One host's wall clock is set wrong, and right again. */
    WRONG_CLOCK(RateUnit.EVERY, 0.5, 1_000, 8_000, "clock: one host's wall clock is wrong, by a second or by years"),

    /** Members are removed, and rejoin with empty disks. */
    MEMBERS(RateUnit.EVERY, 0.7, 2_000, 12_000, "membership: nodes are removed, and rejoin with empty disks"),
    /** All nodes move to new addresses at once. */
    NEW_ADDRESSES(
            RateUnit.EVERY,
            0.2,
            5_000,
            30_000,
            "membership: all nodes are stopped, and restart at new addresses, knowing only one of them"),
    /** A voter is replaced, and the change is disturbed while it waits for the new node. */
    REPLACEMENT(
            RateUnit.EVERY,
            0.05,
            1_000,
            3_000,
            "membership: a voter's replacement moves before it has caught up, or the change is cancelled"),
    /** A fault hits the sender or the receiver of a snapshot during the transfer. */
    CHUNK_FAULT(
            RateUnit.EVERY,
            0.1,
            3_000,
            8_000,
            "snapshot: during a transfer the file is damaged, or the receiver is cut off or can't write"),
    /** Snapshots are requested at random times. */
    SNAPSHOT(RateUnit.EVERY, 0.5, 3_000, 20_000, "snapshot: a snapshot is requested at a random time"),
    /** The leader is asked to transfer leadership. */
    TRANSFER(RateUnit.EVERY, 0.5, 3_000, 20_000, "leadership: the leader is asked to transfer leadership"),
    /** A client disconnects without waiting for its replies. */
    HANG_UP(
            RateUnit.EVERY,
            0.5,
            500,
            5_000,
            "client: a client disconnects before its replies arrive, and continues on another node"),
    /** Some commands have large arguments. */
    LARGE_COMMAND(RateUnit.SHARE, 0.2, 0.002, 0.03, "client: commands of up to 20 KB, larger than many bounds"),

    /** Some commands throw an exception in the state machine, on all nodes. */
    MACHINE_EXCEPTION(
            RateUnit.SHARE, 0.5, 0.001, 0.1, "application: commands whose result is an exception, declared or not"),
    /** The state machine of one node throws an {@code Error} in the middle of a command. */
    MACHINE_ERROR(RateUnit.SHARE, 0.25, 0.0002, 0.003, "application: an error in the middle of a command, on one node"),
    /** A node restarts with a program that lacks one of the writes, and must stop at the first such entry. */
    WRONG_BUILD(RateUnit.SHARE, 0.15, 0.05, 0.3, "application: a node restarts with a program that lacks a command"),
    /** A bit flips in the memory of one state machine, once in a run. */
    BIT_FLIP(
            RateUnit.EVERY,
            0.35,
            2_000,
            8_000,
            "application: a bit flips in the memory of one node's state machine: in a result, in the state, or in both"),
    /** Some commands take long to apply on one node. */
    SLOW_MACHINE(RateUnit.SHARE, 0.25, 0.0002, 0.003, "application: a command that takes half a second, on one node"),

    /** Only a bare quorum is healed at the end of the faults. */
    CORE(
            RateUnit.SHARE,
            0.3,
            1,
            1,
            "liveness: at the end only a random quorum is healed; the others stay down, cut off, or with a hanging disk"),

    /** Nodes are shut down gracefully and restarted. */
    RESTART(RateUnit.EVERY, 0.5, 3_000, 20_000, "leadership: a node is stopped in an orderly way, and started again"),
    /** The leader is isolated while it has a lease. */
    LEASE(
            RateUnit.EVERY,
            0.25,
            1_000,
            3_000,
            "leadership: the leader is cut off while its lease runs, and the others may elect another"),
    /** The state machine keeps its state in a store on disk, which crashes and disk errors hit as well. */
    DISK_STATE(
            RateUnit.SHARE,
            1 / 6.0,
            1,
            1,
            "application: the state is in a store on disk, whose commits and restores are interrupted"),
    /** The operator creates, places or drops a group, drains a node, or rebalances. */
    GROUP_CHANGE(RateUnit.EVERY, 1, 300, 1_000, "groups: one is created, placed or dropped; drain, rebalance, cancel"),
    /** A replica is asked for a snapshot, or to transfer its leadership. */
    GROUP_REPLICA(RateUnit.EVERY, 0.6, 500, 3_000, "groups: a replica takes a snapshot, or transfers its leadership"),
    /** A node's directory of groups lags, while its replicas go on. */
    GROUP_LAG(
            RateUnit.EVERY, 0.6, 1_000, 5_000, "groups: a node's directory lags for seconds, while its replicas go on"),
    /** A replica's folder is lost, or the file that identifies the replica is damaged. */
    GROUP_FOLDER(
            RateUnit.EVERY, 0.5, 1_500, 6_000, "groups: a replica's folder is lost, or its file 'replica' is damaged"),
    /** After healing, the logs and state machines of one group stall on all nodes. */
    GROUP_STALL(RateUnit.SHARE, 0.25, 1, 1, "groups: after healing, the logs and state machines of one group stall"),
    /** All nodes of a zone are killed or cut off at once. */
    ZONE_OUTAGE(
            RateUnit.EVERY, 0.8, 2_000, 8_000, "groups: all nodes of a zone are killed, or cut off from the others");

    /** The unit of a fault kind's rate. */
    private enum RateUnit {
        /** The rate is the probability that a frame, sync or crash is affected. */
        SHARE,
        /** The rate is the average interval between single faults, in milliseconds. */
        EVERY
    }

    private final RateUnit per;
    private final double chance;
    private final double minRate;
    private final double maxRate;
    private final String description;

    /**
     * The rate is chosen between {@code minRate} and {@code maxRate} (see {@link #draw}). The fraction {@code chance}
     * of all runs has this kind of fault.
     */
    SimFaultKind(RateUnit per, double chance, double minRate, double maxRate, String description) {
        this.per = per;
        this.chance = chance;
        this.minRate = minRate;
        this.maxRate = maxRate;
        this.description = description;
    }

    /** Returns the kind's name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a one-line description that starts with the kind's group. */
    public String description() {
        return description;
    }

    /** Whether faults of this kind are scheduled as single events, instead of hitting a share of some operations. */
    public boolean isScheduled() {
        return per == RateUnit.EVERY;
    }

    /**
     * Whether this kind destroys written data. Below durability {@code HIGH}, a cluster does not guarantee to survive
     * such faults together with power failures.
     *
     * @param hasGroups whether a failed write or sync may hit a group without another copy of its unsynced entries
     */
    boolean destroysData(boolean hasGroups) {
        return switch (this) {
            case DEAD_DISK, FULL_DISK, ROT, LOST_DISK, CORE -> true;
            case WRITE_ERROR, SYNC_ERROR -> hasGroups;
            default -> false;
        };
    }

    /** Whether this kind may occur in the runs with several groups, or in those with one. */
    public boolean occursIn(boolean hasGroups) {
        return switch (this) {
            case GROUP_CHANGE, GROUP_REPLICA, GROUP_LAG, GROUP_FOLDER, GROUP_STALL, ZONE_OUTAGE -> hasGroups;
            case STRANGER, OLD_COPY, MACHINE_ERROR, WRONG_BUILD, BIT_FLIP, CORE, DISK_STATE -> !hasGroups;
            case REPAIR_FAULT, REPLACEMENT, CHUNK_FAULT -> !hasGroups;
            default -> true;
        };
    }

    /**
     * Chooses the rate: a probability, or the milliseconds between two faults; 0 if the run does not have this kind.
     */
    double draw(SimRandom random) {
        double place = random.nextDouble();
        if (!random.chance(chance)) {
            return 0;
        }
        // The rate is usually low enough for a cluster to work, and sometimes much higher than in any real network.
        double top = switch (this) {
            case LOSS -> random.chance(0.1) ? 0.3 : maxRate;
            case DUPLICATE, REPLAY -> random.chance(0.1) ? 0.5 : maxRate;
            default -> maxRate;
        };
        return minRate + place * (top - minRate);
    }

    public static Set<SimFaultKind> all() {
        return EnumSet.allOf(SimFaultKind.class);
    }

    /**
     * Returns the kind with the given {@link #label}.
     *
     * @throws IllegalArgumentException if there is no such kind
     */
    public static SimFaultKind of(String label) {
        for (SimFaultKind kind : values()) {
            if (kind.label().equals(label)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown kind of fault '" + label + "'; --help lists them");
    }
}
