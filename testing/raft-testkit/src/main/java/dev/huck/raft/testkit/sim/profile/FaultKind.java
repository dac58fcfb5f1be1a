package dev.huck.raft.testkit.sim.profile;

import dev.huck.raft.testkit.sim.world.SimRandom;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The kinds of faults. For each run, the kinds and their rates are chosen at random, with a separate generator for
 * each, so that an additional or disabled kind does not affect the others.
 */
public enum FaultKind {
    /** Frames that take far longer than others. */
    DELAY(Per.SHARE, 0.8, 0.001, 0.02, "network: frames that take far longer than others"),
    /** Frames that never arrive. */
    LOSS(Per.SHARE, 0.4, 0, 0.08, "network: frames that never arrive"),
    /** Frames that arrive twice. */
    DUPLICATE(Per.SHARE, 0.5, 0, 0.1, "network: frames that arrive twice"),
    /** Frames that overtake others of their link. */
    REORDER(Per.SHARE, 0.5, 0, 0.3, "network: frames that overtake others"),
    /** Frames of which a damaged copy arrives too. */
    DAMAGE(Per.SHARE, 0.2, 0.002, 0.01, "network: frames of which a copy with a wrong bit arrives too"),
    /** Old frames, delivered again. */
    REPLAY(Per.SHARE, 0.5, 0, 0.05, "network: old frames that arrive once more, across terms and restarts"),
    /** Cut links: a node alone, one direction, two halves, a bridge. */
    PARTITION(
            Per.EVERY,
            0.8,
            1_500,
            9_000,
            "network: links that are cut: one node's, one way, two halves, all but a bridge"),
    /** Links on which nothing arrives for seconds, and then all of it. */
    CLOG(
            Per.EVERY,
            0.5,
            3_000,
            15_000,
            "network: links on which nothing arrives for up to five seconds, then all of it"),
    /** Frames of another cluster, of a term far away. */
    STRANGER(Per.SHARE, 0.2, 0.0005, 0.005, "network: frames of another cluster, or of another protocol version"),
    /** The leader, cut off, hears only old frames. */
    GHOSTS(Per.EVERY, 0.4, 3_000, 15_000, "network: the leader is cut off, and hears only old frames"),

    /** A killed process: between events, inside an operation, before a sync takes effect. */
    CRASH(
            Per.EVERY,
            0.95,
            800,
            5_000,
            "process: one is killed between events, inside an operation, or right before a sync"),
    /** Crashes that take unsynced writes along. */
    POWER_CUT(Per.SHARE, 0.95, 0.3, 1, "process: crashes that lose, keep or tear what was not synced"),
    /** A power cut between two syncs of one write. */
    CUT_BETWEEN(
            Per.EVERY,
            0.4,
            2_000,
            10_000,
            "process: the power fails between the syncs of the log and of the node file, in one write"),
    /** Another crash while the node recovers from one. */
    CRASH_AGAIN(Per.SHARE, 0.8, 0.05, 0.2, "process: a crash while the node recovers from one"),
    /** All processes at once. */
    BLACKOUT(Per.EVERY, 0.5, 8_000, 40_000, "process: all are killed at once"),
    /** A process that is paused, and whose timers fire late. */
    PAUSE(Per.EVERY, 0.65, 2_000, 12_000, "process: one is paused for seconds, and its timers fire late"),

    /** Syncs that take up to seconds. */
    SLOW_DISK(Per.SHARE, 0.3, 0.0005, 0.004, "disk: syncs that take seconds"),

    /** A sync that takes very long. */
    HANG(Per.EVERY, 0.3, 5_000, 30_000, "disk: a sync that takes up to twenty seconds, or never returns"),
    /** A change of a file or the log that fails half-way. */
    WRITE_ERROR(Per.EVERY, 0.25, 5_000, 30_000, "disk: a write that fails, half done"),
    /** A sync that fails, whose data is lost although later ones succeed. */
    SYNC_ERROR(
            Per.EVERY,
            0.25,
            5_000,
            30_000,
            "disk: a sync that fails once, whose data is lost although the next succeeds"),
    /** A disk that fails for good. */
    DEAD_DISK(Per.EVERY, 0.15, 10_000, 40_000, "disk: nothing can be written or synced until it is replaced"),
    /** A full disk. */
    FULL_DISK(Per.EVERY, 0.2, 5_000, 30_000, "disk: it is full for a while"),
    /** Bits that flip in the node file, or in snapshots. */
    ROT(
            Per.EVERY,
            0.3,
            3_000,
            20_000,
            "disk: a bit flips in the node file or in snapshots, mostly in one of two copies, sometimes in both"),
    /** A member whose disk is replaced by an empty one. */
    LOST_DISK(Per.EVERY, 0.2, 8_000, 40_000, "disk: a member loses its disk, is removed, and rejoins as a new member"),

    /** A log that is lost. */
    LOG_LOSS(Per.EVERY, 0.2, 5_000, 20_000, "disk: a node's log is lost, but not its other files"),
    /** A synced entry that can no longer be read, or a log without its end. */
    LOG_ROT(Per.EVERY, 0.2, 5_000, 20_000, "disk: a synced entry of the log is damaged, or the log's end is missing"),
    /** Synced entries that can no longer be read, a different one on each node. */
    SCATTERED_ROT(
            Per.EVERY, 0.2, 5_000, 20_000, "disk: a different synced entry is damaged on each node, and all restart"),
    /** All machines lose power at once, at the end. */
    RACK_CUT(Per.SHARE, 0.4, 1, 1, "disk: at the end all lose power at once; only below durability HIGH"),

    /** Timers that fire late. */
    LATE_TIMERS(Per.SHARE, 0.3, 0.001, 0.05, "clock: timers that fire up to 400 ms late"),
    /** Disks that go back in time. */
    OLD_COPY(Per.EVERY, 0.3, 3_000, 15_000, "disk: a node comes back with an old copy of its disks"),

    /** Clocks that run apart. */
    DRIFT(Per.SHARE, 0.5, 0.001, 0.045, "clock: monotonic clocks that run apart"),
    /** Clocks that run apart by more than the cluster is told to expect, so that no lease holds. */
    WILD_CLOCK(
            Per.SHARE,
            0.15,
            0.15,
            0.5,
            "clock: monotonic clocks that run apart by more than the bound, so that leases do not hold"),
    /** Wall clocks that jump. */
    WALL_CLOCK(Per.EVERY, 0.5, 4_000, 20_000, "clock: wall clocks that jump by up to an hour"),

    /** Nodes that leave, and come back with empty disks. */
    MEMBERS(Per.EVERY, 0.7, 2_000, 12_000, "membership: nodes are removed, and rejoin with empty disks"),
    /** All nodes at other addresses at once. */
    NEW_ADDRESSES(
            Per.EVERY,
            0.2,
            5_000,
            30_000,
            "membership: all nodes are stopped, and come back at other addresses, of which they are told one"),
    /** Snapshots asked for at odd times. */
    SNAPSHOT(Per.EVERY, 0.5, 3_000, 20_000, "snapshot: one is requested at an odd time"),
    /** Leaders asked to hand over. */
    TRANSFER(Per.EVERY, 0.5, 3_000, 20_000, "leadership: the leader is asked to hand over"),
    /** A client that goes away without waiting for answers. */
    HANG_UP(
            Per.EVERY,
            0.5,
            500,
            5_000,
            "client: one disconnects without waiting for its answers, and continues on another node"),
    /** Commands with large arguments. */
    LARGE_COMMAND(Per.SHARE, 0.2, 0.002, 0.03, "client: commands of up to 20 KB, larger than many bounds"),

    /** Commands that fail in the machine. */
    MACHINE_EXCEPTION(
            Per.SHARE, 0.5, 0.001, 0.1, "application: commands whose result is an exception, declared or not"),
    /** The machine's own errors, in the middle of a command. */
    MACHINE_ERROR(Per.SHARE, 0.25, 0.0002, 0.003, "application: an error in the middle of a command, on one node"),
    /** A bit that flips in the memory of one machine, once in a run. */
    BIT_FLIP(
            Per.EVERY,
            0.35,
            2_000,
            8_000,
            "application: a bit flips in the memory of one node's machine: in a result, in the state, or in both"),
    /** Commands that take long. */
    SLOW_MACHINE(Per.SHARE, 0.25, 0.0002, 0.003, "application: a command that takes half a second, on one node"),

    /** Only a quorum is healed. */
    CORE(
            Per.SHARE,
            0.3,
            1,
            1,
            "liveness: at the end only a random quorum is healed; the others stay down, cut off, or with a hanging disk"),

    /** Nodes that are stopped and started. */
    RESTART(Per.EVERY, 0.5, 3_000, 20_000, "leadership: a node is stopped in an orderly way, and started again"),
    /** A leader that is cut off during its lease. */
    LEASE(
            Per.EVERY,
            0.25,
            1_000,
            3_000,
            "leadership: the leader is cut off while its lease runs, and the others may elect another");

    /** How a kind is measured. */
    private enum Per {
        /** As a share of frames, syncs or crashes. */
        SHARE,
        /** As single faults, with an average interval in milliseconds. */
        EVERY
    }

    private final Per per;
    private final double chance;
    private final double least;
    private final double most;
    private final String about;

    /**
     * The rate is chosen between {@code least} and {@code most} (see {@link #draw}). The fraction {@code chance} of all
     * runs has this kind.
     */
    FaultKind(Per per, double chance, double least, double most, String about) {
        this.per = per;
        this.chance = chance;
        this.least = least;
        this.most = most;
        this.about = about;
    }

    /** @return its name on the command line */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @return a description in one line, starting with its group */
    public String about() {
        return about;
    }

    /** Whether it consists of single faults, and is not a share of something. */
    public boolean isMoment() {
        return per == Per.EVERY;
    }

    /**
     * Whether it destroys written data. Below durability {@code HIGH}, this and power failures together are more than a
     * cluster promises to survive.
     */
    boolean takesFromDisk() {
        return switch (this) {
            case DEAD_DISK, FULL_DISK, ROT, LOST_DISK, CORE -> true;
            default -> false;
        };
    }

    /** Chooses the rate: a share, or the milliseconds between two faults; 0 if the run does not have this kind. */
    double draw(SimRandom random) {
        double place = random.nextDouble();
        if (!random.chance(chance)) {
            return 0;
        }
        // Usually low enough for a cluster to work, sometimes much higher than in any real network.
        double top =
                switch (this) {
                    case LOSS -> random.chance(0.1) ? 0.3 : most;
                    case DUPLICATE, REPLAY -> random.chance(0.1) ? 0.5 : most;
                    default -> most;
                };
        return least + place * (top - least);
    }

    /** @return all kinds */
    public static Set<FaultKind> all() {
        return EnumSet.allOf(FaultKind.class);
    }

    /**
     * Returns a kind.
     *
     * @param label its {@link #label}
     * @return the kind
     * @throws IllegalArgumentException if there is no such kind
     */
    public static FaultKind of(String label) {
        for (FaultKind kind : values()) {
            if (kind.label().equals(label)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown kind of fault '" + label + "'; --help lists them");
    }
}
