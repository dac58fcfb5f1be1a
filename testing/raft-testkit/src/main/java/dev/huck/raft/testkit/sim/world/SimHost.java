package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.entry.Entries;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A machine with disks, a clock and at most one running process. */
public final class SimHost {
    private final int number;
    /** The machine whose disks this one has, usually itself. */
    private int copyOf;

    private String address;
    private int moves;
    private boolean formed;
    private boolean learner;
    private boolean readmitted;
    private int protocolMax;
    private int machineMax = 2;
    private final SimDisk disk = new SimDisk();
    private final SimRandom random;
    private SimLog log = new SimLog();
    private long clockOrigin;
    private long pausedNanos;
    private long clockPpm;
    private long wallOffset;
    private int boot;
    private final DiskTrouble trouble = new DiskTrouble();
    /** One copy of the node file is damaged. If a write tears the other one, the node can't start. */
    private boolean rotten;
    /** Its disk was lost, so its node must wait until it is told to join. */
    private boolean lost;

    private int rottenCopy = -1;
    /** Its node will never run again. */
    private boolean gone;

    private @Nullable SimProcess process;
    private @Nullable String join;
    private int expect;
    private Configuration configuration = Configuration.EMPTY;
    private int refusals;
    private boolean suspect;
    private boolean hasLostLog;
    private boolean failing;
    private boolean reverted;
    private @Nullable SimDisk backupDisk;
    private @Nullable SimLog backupLog;
    private List<LogPosition> forgotten = List.of();

    /**
     * Creates a machine.
     *
     * @param number from 0
     * @param address where its node is reached
     * @param random this machine's own generator
     */
    public SimHost(int number, String address, SimRandom random) {
        this.number = number;
        this.copyOf = number;
        this.address = address;
        this.random = random;
        this.clockOrigin = random.nextLong(1L << 50);
        this.wallOffset = 1_700_000_000_000_000_000L + random.nextLong(2_000_000_000L);
    }

    public int number() {
        return number;
    }

    /** Its node's id. It stays the same when the address or the disks change. */
    public String nodeId() {
        return "n" + (copyOf + 1);
    }

    /** Whether this is or was its address. */
    public boolean wasAt(String at) {
        return at.substring(at.lastIndexOf('.')).equals(address.substring(address.lastIndexOf('.')));
    }

    /** The last configuration its node used; empty for a new node. */
    public Configuration configuration() {
        return configuration;
    }

    public void configuration(Configuration newest) {
        configuration = newest;
    }

    public boolean hasMoved() {
        return moves > 0;
    }

    /** Changes the address. No process may be running. */
    public void move() {
        moves++;
        address = "10.0." + moves + "." + (number + 1) + ":7481";
    }

    public boolean isLearner() {
        return learner;
    }

    /** Whether its node joins as a permanent learner. */
    public void learner(boolean stays) {
        learner = stays;
    }

    public boolean isReadmitted() {
        return readmitted;
    }

    /** Whether its node joins in place of the member it was before its disks were lost. */
    public void readmitted(boolean takes) {
        readmitted = takes;
    }

    /** The newest protocol version its node may use; 0 for no limit. */
    public int protocolMax() {
        return protocolMax;
    }

    public void protocolMax(int version) {
        protocolMax = version;
    }

    /**
     * Upgrades its node after a refusal because of its old build. Returns false if that can't be the reason: a late
     * refusal may belong to an earlier start.
     */
    public boolean takeNewestBuild() {
        protocolMax = 0;
        machineMax = 2;
        return ++refusals < 3;
    }

    /** The newest version of its state machine's commands. */
    public int machineMax() {
        return machineMax;
    }

    public void machineMax(int version) {
        machineMax = version;
    }

    /** Whether its node has been started before. */
    public boolean isFormed() {
        return formed;
    }

    public void formed() {
        formed = true;
    }

    public String address() {
        return address;
    }

    public SimDisk disk() {
        return disk;
    }

    public SimLog log() {
        return log;
    }

    /** Which copy of the node file may be damaged. Stays the same until the node's next start. */
    public int rottenCopy(SimRandom choice) {
        if (rottenCopy < 0) {
            rottenCopy = choice.nextInt(2);
        }
        return rottenCopy;
    }

    public DiskTrouble trouble() {
        return trouble;
    }

    public boolean isRotten() {
        return rotten;
    }

    public void rot() {
        rotten = true;
    }

    /** The complete snapshots that would survive a power failure, by name. */
    public List<String> wholeSnapshots() {
        return disk.durableNames("snapshots").stream()
                .filter(name -> isSnapshot(name) && !disk.isRotten(name))
                .toList();
    }

    /** Whether the log has lost entries that no complete snapshot covers. */
    public boolean lacksSnapshot() {
        return log.base().index() > 0
                && wholeSnapshots().stream()
                        .noneMatch(name -> snapshotIndex(name) >= log.base().index());
    }

    /** Whether its disks are damaged, known or not, so that its node forgets promises at its next start. */
    public boolean isDamaged() {
        return rotten || log.isDamaged() || lacksSnapshot() || trustsRottenSnapshot();
    }

    /**
     * Whether the newest snapshot is damaged. Its node does not know, and may drop the entries it covers from the log.
     */
    private boolean trustsRottenSnapshot() {
        long newest = durableSnapshot();
        return newest > 0 && wholeSnapshots().stream().noneMatch(name -> snapshotIndex(name) == newest);
    }

    /** Whether its node has found damage on its disks and must stop. */
    boolean hasMetDamage() {
        return log.isFoundDamaged() || lacksSnapshot();
    }

    /** Notes that its node has started, which repaired the node file and dropped untrusted data. */
    void started() {
        suspect |= failing && !trouble.isArmed();
        failing &= trouble.isArmed();
        rottenCopy = -1;
        rotten = false;
    }

    public boolean isLost() {
        return lost;
    }

    public void lost(boolean gone) {
        lost = gone;
    }

    /** Whether a file in the snapshot folder is a complete snapshot. Its name then ends with its index. */
    public static boolean isSnapshot(String name) {
        int dash = name.lastIndexOf('-');
        for (int i = dash + 1; i < name.length(); i++) {
            if (!Character.isDigit(name.charAt(i))) {
                return false;
            }
        }
        return dash >= 0;
    }

    /** The last entry that a snapshot covers. */
    public static long snapshotIndex(String name) {
        return Long.parseLong(name.substring(name.lastIndexOf('-') + 1));
    }

    public boolean isGone() {
        return gone;
    }

    public void goAway() {
        gone = true;
    }

    /** Whether this entry would survive a power failure now, in the log or in a snapshot. */
    public boolean holdsDurably(long index, long term) {
        return log.holdsDurably(index, term) || index <= durableSnapshot();
    }

    /** The last entry that would survive a power failure now. */
    public long durableLast() {
        return Math.max(log.durableLast(), durableSnapshot());
    }

    /** A snapshot gets its final name, which ends with its index, when it is complete. */
    public long durableSnapshot() {
        long newest = 0;
        for (String name : disk.durableNames("snapshots")) {
            if (isSnapshot(name)) {
                newest = Math.max(newest, snapshotIndex(name));
            }
        }
        return newest;
    }

    SimRandom random() {
        return random;
    }

    public String bootId() {
        return "boot-" + number + "-" + boot;
    }

    @Nullable
    public SimProcess process() {
        return process;
    }

    public void process(@Nullable SimProcess running) {
        this.process = running;
    }

    /** The address its node was told to join at; null for the founder. */
    @Nullable
    public String join() {
        return join;
    }

    public void join(String address) {
        this.join = address;
    }

    /** How many nodes with empty disks its node forms a cluster with; 0 if it joins one, or founds its own. */
    public int expect() {
        return expect;
    }

    public void expect(int nodes) {
        this.expect = nodes;
    }

    public boolean isUp() {
        return process != null && process.isAlive();
    }

    /** The error of the machine's monotonic clock in parts per million. */
    public void drift(long ppm) {
        this.clockPpm = ppm;
    }

    /** Notes that a process could not run for some time. */
    void paused(long nanos) {
        pausedNanos += nanos;
    }

    /** Time during which its processes could run. */
    public long awakeNanos(long worldNanos) {
        return worldNanos - pausedNanos;
    }

    public long monotonic(long worldNanos) {
        // Not rounded to milliseconds, or a slow clock would step back at each one.
        return clockOrigin + worldNanos * (1_000_000 + clockPpm) / 1_000_000;
    }

    /** Converts a duration of this machine's clock to virtual time. */
    long worldNanos(long ownNanos) {
        return ownNanos - ownNanos / (1_000_000 + clockPpm) * clockPpm;
    }

    public long wall(long worldNanos) {
        return wallOffset + worldNanos;
    }

    /** Moves only the wall clock. */
    public void jump(long nanos) {
        wallOffset += nanos;
    }

    /**
     * Simulates a power failure: the process dies, and unsynced data may be lost. Returns whether any was.
     *
     * @param counted whether entries counted as acknowledged before they were synced
     */
    public boolean powerCut(boolean counted) {
        List<LogPosition> before = log.acknowledged();
        boolean lost = log.powerCut(random);
        suspect |= counted;
        forget(before);
        lost |= disk.powerCut(random);
        boot++;
        // Restarts the operating system, and with it the monotonic clock.
        clockOrigin = random.nextLong(1L << 50);
        return lost;
    }

    /** Deletes the log and no other file. */
    public void loseLog(SimLog.Observer observer) {
        List<LogPosition> before = log.acknowledged();
        log = new SimLog();
        log.observer(observer);
        suspect = true;
        hasLostLog = true;
        forget(before);
    }

    /** Whether its whole log was lost, and has not come back. */
    public boolean hasLostLog() {
        return hasLostLog;
    }

    /** Notes what its node had acknowledged, if some of that is gone. */
    public void forget(List<LogPosition> before) {
        long covered = durableSnapshot();
        if (forgotten.isEmpty()
                && before.stream().anyMatch(at -> at.index() > covered && !log.holds(at.index(), at.term()))) {
            suspect = true;
            forgotten = before;
        }
    }

    /** Whether entries that its node acknowledged may be missing and have not come back. */
    public boolean isSuspect() {
        return suspect || failing;
    }

    /** Whether its node must fetch the entries it may have lost. */
    public boolean hasForgotten() {
        return suspect;
    }

    /** Notes that a write or a sync will fail, after which the next start may forget acknowledged entries. */
    public void willFail() {
        failing = true;
    }

    /** Whether such a failure is still pending. */
    public boolean isToFail() {
        return failing;
    }

    /** Notes that its disk works again. */
    public void mend() {
        trouble.mend();
        failing &= log.mayLose();
    }

    /** What its node had acknowledged when it lost some of it. */
    public List<LogPosition> forgotten() {
        return forgotten;
    }

    /** Notes that its node has all its acknowledged entries back, or claims to. */
    public void remembers() {
        suspect = false;
        hasLostLog = false;
        forgotten = List.of();
    }

    /**
     * Whether its acknowledgement of an entry counts. It does if the entry is here and durable enough, or was here
     * before the disk lost it, because the node then elects nobody.
     *
     * @param synced whether the entry must be synced; a configuration always must
     */
    public boolean vouchesFor(long index, long term, boolean synced) {
        if (!forgotten.isEmpty()) {
            return forgotten.contains(new LogPosition(index, term))
                    || index < forgotten.get(0).index();
        }
        boolean mustBeSynced = synced || log.isConfiguration(index);
        return mustBeSynced ? holdsDurably(index, term) : log.holds(index, term) || index <= durableSnapshot();
    }

    /**
     * Copies its disks unless a copy exists. Doesn't copy disks on which it is the only voter: such a copy would lead
     * without asking anyone, and only clients could notice.
     */
    public void backUp() {
        long logged = log.configurationAtMost(log.last().index());
        Configuration held = logged == 0
                ? configuration
                : Entries.configuration(logged, log.get(logged).payload());
        if (backupDisk == null && !held.members().isEmpty() && !isOfOneVoter(held)) {
            backupDisk = disk.copy();
            backupLog = log.copy();
        }
    }

    private static boolean isOfOneVoter(Configuration configuration) {
        return configuration.members().stream()
                        .filter(member -> configuration.isVoter(member.storeId()))
                        .count()
                == 1;
    }

    /** Restores the old copy of its disks. Returns false if there is none. */
    public boolean revert(SimLog.Observer observer) {
        SimDisk oldDisk = backupDisk;
        SimLog oldLog = backupLog;
        if (oldDisk == null || oldLog == null) {
            return false;
        }
        List<LogPosition> before = log.acknowledged();
        disk.restore(oldDisk);
        log = oldLog.copy();
        log.observer(observer);
        reverted = true;
        suspect = true;
        forgotten = forgotten.isEmpty() ? before : forgotten;
        return true;
    }

    /** Gets a copy of another machine's disks while that machine's node runs. */
    public void copyDisks(SimHost original) {
        disk.restore(original.disk);
        log = original.log.copy();
        copyOf = original.number;
        reverted = true;
        suspect = true;
    }

    public boolean hasBackup() {
        return backupDisk != null;
    }

    /** The copy of the node file and the snapshots. */
    public SimDisk backup() {
        return Objects.requireNonNull(backupDisk, "no backup");
    }

    /**
     * Whether its node belongs to the cluster. A node that waits to be added accepts anyone who knows its random id.
     */
    public boolean isTakenIn() {
        CoreView core = process == null ? null : process.core();
        return core != null && core.term() > 0;
    }

    /** Whether its disks were restored from an old copy. */
    public boolean isReverted() {
        return reverted;
    }

    /** Replaces its disks with empty ones. */
    public void wipe(SimLog.Observer observer) {
        disk.wipe();
        configuration = Configuration.EMPTY;
        refusals = 0;
        rotten = false;
        remembers();
        trouble.mend(); // That belonged to the other disk.
        failing = false;
        reverted = false;
        copyOf = number;
        backupDisk = null;
        backupLog = null;
        log = new SimLog();
        log.observer(observer);
        boot++;
    }
}
