package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A simulated computer with disks, a clock and at most one running process. */
public final class SimHost {
    private final int number;
    /** The host whose clock and disk faults apply: this host, unless this object stands for a replica's folder. */
    private final SimHost computer;

    private final SimReplicaFolders replicaFolders = new SimReplicaFolders();
    /** The number of the host whose disks this host has: its own number, unless the disks were copied. */
    private int copyOf;

    private String address;
    private final List<String> earlierAddresses = new ArrayList<>();
    private boolean formed;
    private boolean learner;
    private boolean readmitted;
    private int protocolMax;
    private int machineMax = 2;
    private final SimDisk disk = new SimDisk();
    private final SimRandom random;
    private SimLog log = new SimLog();
    private SimStateFolder stateFolder = new SimStateFolder();
    private long clockOrigin;
    private long pausedNanos;
    private long clockPpm;
    private long wallOffset;
    private int boot;
    private final DiskFaultState diskFaults = new DiskFaultState();
    /** Whether one copy of the node file is damaged. If a write then tears the other copy, the node can't start. */
    private boolean rotten;
    /** Whether the disk was lost, so that the node must not start until it is told to join. */
    private boolean lost;

    private int rottenCopy = -1;
    /** Whether the host's node will never run again. */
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
    private SimStateFolder backupState = new SimStateFolder();
    private List<LogPosition> forgotten = List.of();

    /**
     * @param number the host's number, from 0
     * @param address the address of the host's node
     * @param random the host's own random generator
     */
    public SimHost(int number, String address, SimRandom random) {
        this.number = number;
        this.computer = this;
        this.copyOf = number;
        this.address = address;
        this.random = random;
        this.clockOrigin = random.nextLong(1L << 50);
        this.wallOffset = 1_700_000_000_000_000_000L + random.nextLong(2_000_000_000L);
    }

    /** Creates an empty folder for a replica. It has its own files and log, and so the checks treat it as a host. */
    public SimHost(SimHost computer, SimRandom random) {
        this.number = computer.number;
        this.computer = computer;
        this.copyOf = computer.number;
        this.address = computer.address;
        this.random = random;
    }

    /** Returns the folders of the replicas of groups other than the default group. */
    public SimReplicaFolders replicaFolders() {
        return replicaFolders;
    }

    public int number() {
        return number;
    }

    /** Returns the node's id, which stays the same when the address or the disks change. */
    public String nodeId() {
        return "n" + (copyOf + 1);
    }

    /** Whether the given address is or was this host's address. */
    public boolean hasOrHadAddress(String at) {
        return address.equals(at) || earlierAddresses.contains(at);
    }

    /** Returns the last configuration that the node used; empty for a new node. */
    public Configuration configuration() {
        return configuration;
    }

    public void configuration(Configuration newest) {
        configuration = newest;
    }

    public boolean hasMoved() {
        return !earlierAddresses.isEmpty();
    }

    /** Changes the address. No process may be running. */
    public void move() {
        moveTo("10.0." + (earlierAddresses.size() + 1) + "." + (number + 1) + ":7481");
    }

    /** Takes an address that another host has left. No process may be running. */
    public void moveTo(String other) {
        earlierAddresses.add(address);
        address = other;
    }

    public boolean isLearner() {
        return learner;
    }

    /** Sets whether the node joins as a permanent learner. */
    public void learner(boolean stays) {
        learner = stays;
    }

    public boolean isReadmitted() {
        return readmitted;
    }

    /** Sets whether the node joins in place of the member that it was before its disks were lost. */
    public void readmitted(boolean takes) {
        readmitted = takes;
    }

    /** Returns the newest protocol version that the node may use; 0 for no limit. */
    public int protocolMax() {
        return protocolMax;
    }

    public void protocolMax(int version) {
        protocolMax = version;
    }

    /**
     * Upgrades the node after it was refused because of its old build. Returns false at the third refusal, when the
     * build can't be the reason; a second refusal may belong to an earlier start.
     */
    public boolean upgradeToNewestBuild() {
        protocolMax = 0;
        machineMax = 2;
        return ++refusals < 3;
    }

    /** Returns the newest state machine version that the node supports. */
    public int machineMax() {
        return machineMax;
    }

    public void machineMax(int version) {
        machineMax = version;
    }

    /** Whether the node has been started before. */
    public boolean hasStartedBefore() {
        return formed;
    }

    public void markStarted() {
        formed = true;
    }

    public String address() {
        return address;
    }

    public SimDisk disk() {
        return disk;
    }

    public SimStateFolder stateFolder() {
        return stateFolder;
    }

    public SimLog log() {
        return log;
    }

    /** Returns which copy of the node file may be damaged. The choice stays the same until the node's next start. */
    public int rottenCopy(SimRandom choice) {
        if (rottenCopy < 0) {
            rottenCopy = choice.nextInt(2);
        }
        return rottenCopy;
    }

    public DiskFaultState diskFaults() {
        return computer.diskFaults;
    }

    public boolean isRotten() {
        return rotten;
    }

    public void rot() {
        rotten = true;
    }

    /** Returns the names of the complete, undamaged snapshots and markers that would survive a power failure. */
    public List<String> intactSnapshots() {
        return disk.durableNames("snapshots").stream()
                .filter(name -> isSnapshot(name) && !disk.isRotten(name))
                .toList();
    }

    /** Whether the log has compacted entries that neither an intact snapshot nor the state on disk covers. */
    public boolean lacksSnapshot() {
        return log.base().index() > 0 && log.base().index() > newestIntactState();
    }

    private long newestIntactState() {
        return intactSnapshots().stream()
                .filter(name -> !disk.isMarker(name))
                .mapToLong(SimHost::snapshotIndex)
                .reduce(stateFolder.hasRottenTables() ? 0 : stateFolder.committedIndex(), Math::max);
    }

    /**
     * Whether the disks are damaged, detected or not, so that the node loses votes or acknowledged entries at its next
     * start.
     */
    public boolean isDamaged() {
        return rotten || stateFolder.hasRottenTables() || log.isDamaged() || lacksSnapshot() || trustsRottenSnapshot();
    }

    /**
     * Whether the newest snapshot is damaged. The node does not know that, and may compact the entries that the
     * snapshot covers.
     */
    private boolean trustsRottenSnapshot() {
        return durableSnapshot() > newestIntactState();
    }

    /** Whether the node has detected damage on its disks and must stop. */
    boolean hasDetectedDamage() {
        return log.isFoundDamaged() || lacksSnapshot();
    }

    /** Records that the node has started, which repaired the node file and dropped untrusted data. */
    void started() {
        suspect |= failing && !diskFaults.isArmed();
        failing &= diskFaults.isArmed();
        rottenCopy = -1;
        rotten = false;
    }

    public boolean isLost() {
        return lost;
    }

    public void lost(boolean gone) {
        lost = gone;
    }

    /** Whether a file in the snapshot folder is a complete snapshot, whose name ends with its index. */
    public static boolean isSnapshot(String name) {
        if (isStateCopy(name)) {
            return false;
        }
        int dash = name.lastIndexOf('-');
        for (int i = dash + 1; i < name.length(); i++) {
            if (!Character.isDigit(name.charAt(i))) {
                return false;
            }
        }
        return dash >= 0;
    }

    /** Whether a file is a copy of a differing state, which no node loads. */
    public static boolean isStateCopy(String name) {
        return name.contains("snapshots/differing-");
    }

    /** The last entry that a snapshot covers. */
    public static long snapshotIndex(String name) {
        return Long.parseLong(name.substring(name.lastIndexOf('-') + 1));
    }

    public boolean isPermanentlyDown() {
        return gone;
    }

    public void markPermanentlyDown() {
        gone = true;
    }

    /** Whether this entry would survive the death of the process now, in the log or in a snapshot. */
    public boolean holds(long index, long term) {
        return log.holds(index, term) || index <= durableSnapshot();
    }

    /** Whether this entry would survive a power failure now, in the log or in a snapshot. */
    public boolean holdsDurably(long index, long term) {
        return log.holdsDurably(index, term) || index <= durableSnapshot();
    }

    /** The last entry that would survive a power failure now. */
    public long durableLast() {
        return Math.max(log.durableLast(), durableSnapshot());
    }

    /**
     * Returns the index of the newest snapshot or committed state that would survive a power failure. A snapshot gets
     * its final name, which ends with its index, when it is complete. Markers don't count, because they hold no data.
     */
    public long durableSnapshot() {
        long newest = stateFolder.committedIndex();
        for (String name : disk.durableNames("snapshots")) {
            if (isSnapshot(name) && !disk.isMarker(name)) {
                newest = Math.max(newest, snapshotIndex(name));
            }
        }
        return newest;
    }

    public String bootId() {
        return "boot-" + number + "-" + computer.boot;
    }

    @Nullable
    public SimProcess process() {
        return process;
    }

    public void process(@Nullable SimProcess running) {
        this.process = running;
    }

    /** Returns the address at which the node was told to join; null for the node that creates the cluster. */
    @Nullable
    public String join() {
        return join;
    }

    public void join(String address) {
        this.join = address;
    }

    /**
     * Returns the number of empty nodes that bootstrap a cluster together with this one; 0 if this node joins a cluster
     * or creates one alone.
     */
    public int expect() {
        return expect;
    }

    public void expect(int nodes) {
        this.expect = nodes;
    }

    public boolean isUp() {
        return process != null && process.isAlive();
    }

    /** Sets the error of the host's monotonic clock, in parts per million. */
    public void drift(long ppm) {
        this.clockPpm = ppm;
    }

    /** Records that a process was paused for some time. */
    void paused(long nanos) {
        pausedNanos += nanos;
    }

    /** Returns the virtual time so far, minus the time during which the host's processes were paused. */
    public long awakeNanos(long worldNanos) {
        return worldNanos - computer.pausedNanos;
    }

    public long monotonic(long worldNanos) {
        // The time is not rounded to milliseconds, because a slow clock would then step back at each millisecond.
        return computer.clockOrigin + worldNanos * (1_000_000 + computer.clockPpm) / 1_000_000;
    }

    /** Converts a duration on this host's clock to virtual time. */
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
     * Simulates a power failure, in which unsynced data may be lost. Returns whether any data was lost.
     *
     * @param counted whether entries counted as acknowledged before they were synced
     */
    public boolean powerCut(boolean counted) {
        List<LogPosition> before = log.acknowledged();
        boolean lost = log.powerCut(random);
        stateFolder.powerCut(random);
        suspect |= counted;
        recordLostEntries(before);
        lost |= disk.powerCut(random);
        lost |= replicaFolders.powerCut(random, counted);
        boot++;
        // The reboot restarts the monotonic clock.
        clockOrigin = random.nextLong(1L << 50);
        return lost;
    }

    /** Deletes the log and no other file. */
    public void loseLog(SimLog.LogObserver observer) {
        List<LogPosition> before = log.acknowledged();
        log = new SimLog();
        log.observer(observer);
        suspect = true;
        hasLostLog = true;
        recordLostEntries(before);
    }

    /** Whether the node has lost its whole log and has not recovered yet. */
    public boolean hasLostLog() {
        return hasLostLog;
    }

    /** Records the entries that the node had acknowledged, if some of them are lost. */
    public void recordLostEntries(List<LogPosition> before) {
        long covered = durableSnapshot();
        if (forgotten.isEmpty()
                && before.stream().anyMatch(at -> at.index() > covered && !log.holds(at.index(), at.term()))) {
            suspect = true;
            forgotten = before;
        }
    }

    /** Whether entries that the node acknowledged may be missing and have not been recovered. */
    public boolean mayHaveLostEntries() {
        return suspect || failing;
    }

    /** Whether the node must fetch the entries that it may have lost. */
    public boolean needsRecovery() {
        return suspect;
    }

    /** Records that a write or a sync will fail, after which the next start may drop acknowledged entries. */
    public void markPendingFailure() {
        failing = true;
    }

    /** Whether an injected failure of a write or a sync is still pending. */
    public boolean hasPendingFailure() {
        return failing;
    }

    /** Repairs the host's disk. */
    public void repairDisk() {
        diskFaults.repair();
        failing &= log.hasUntrustedEntries();
    }

    /** Returns all entries that the node had acknowledged at the moment when it lost some of those entries. */
    public List<LogPosition> forgotten() {
        return forgotten;
    }

    /** Records that the node has recovered all its acknowledged entries, or claims to have. */
    public void markRecovered() {
        suspect = false;
        hasLostLog = false;
        forgotten = List.of();
    }

    /**
     * Whether the node's acknowledgement of an entry counts towards a quorum. It counts if the entry is on this host
     * and durable enough. It also counts if the disk has lost the entry since, because a recovering node does not vote.
     *
     * @param synced whether the entry must be synced; some entries always must
     */
    public boolean countsAsAcknowledged(long index, long term, boolean synced) {
        if (!forgotten.isEmpty()) {
            return forgotten.contains(new LogPosition(index, term))
                    || index < forgotten.get(0).index();
        }
        boolean mustBeSynced = synced || log.isAlwaysSynced(index);
        return mustBeSynced ? holdsDurably(index, term) : holds(index, term);
    }

    /**
     * Copies the disks unless a backup exists. Disks on which the node is the only voter are not copied: such a copy
     * would lead without contacting any peer, and only clients could notice.
     */
    public void backUp() {
        long logged = log.configurationAtMost(log.last().index());
        Configuration held = logged == 0
                ? configuration
                : LogEntryCodec.configuration(logged, log.get(logged).payload());
        if (backupDisk == null && !held.members().isEmpty() && !isOfOneVoter(held)) {
            backupDisk = disk.copy();
            backupLog = log.copy();
            backupState = stateFolder.copy();
        }
    }

    private static boolean isOfOneVoter(Configuration configuration) {
        return configuration.members().stream()
                        .filter(member -> configuration.isVoter(member.storeId()))
                        .count()
                == 1;
    }

    /** Restores the old copy of the disks. Returns false if there is no copy. */
    public boolean revert(SimLog.LogObserver observer) {
        SimDisk oldDisk = backupDisk;
        SimLog oldLog = backupLog;
        if (oldDisk == null || oldLog == null) {
            return false;
        }
        List<LogPosition> before = log.acknowledged();
        disk.restore(oldDisk);
        stateFolder = backupState.copy();
        log = oldLog.copy();
        log.observer(observer);
        reverted = true;
        suspect = true;
        forgotten = forgotten.isEmpty() ? before : forgotten;
        return true;
    }

    /** Replaces the disks with a copy of another host's disks while that host's node runs. */
    public void copyDisks(SimHost original) {
        disk.restore(original.disk);
        stateFolder = original.stateFolder.copy();
        log = original.log.copy();
        copyOf = original.number;
        reverted = true;
        suspect = true;
    }

    public boolean hasBackup() {
        return backupDisk != null;
    }

    /** Returns the backup of the node file and the snapshots. */
    public SimDisk backup() {
        return Objects.requireNonNull(backupDisk, "no backup");
    }

    /**
     * Whether the node already belongs to the cluster. A node that waits to be added accepts frames from any cluster
     * that knows its random id.
     */
    public boolean hasJoined() {
        ConsensusView core = process == null ? null : process.core();
        return core != null && core.term() > 0;
    }

    /** Whether the disks were restored from an old copy. */
    public boolean isReverted() {
        return reverted;
    }

    /** Replaces the disks with empty ones. */
    public void wipe(SimLog.LogObserver observer) {
        disk.wipe();
        replicaFolders.wipe();
        stateFolder = new SimStateFolder();
        configuration = Configuration.EMPTY;
        refusals = 0;
        rotten = false;
        markRecovered();
        diskFaults.repair(); // The pending failure belonged to the old disk.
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
