package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.CommitSafetyCheck;
import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.CommittedTruncationCheck;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.ElectionSafety;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.core.consensus.invariant.LeaderAppendOnly;
import dev.huck.raft.core.consensus.invariant.LeaderCompleteness;
import dev.huck.raft.core.consensus.invariant.MembershipChangeCheck;
import dev.huck.raft.core.consensus.invariant.TermAndIndexMonotonicityCheck;
import dev.huck.raft.core.consensus.invariant.VoteOncePerTerm;
import dev.huck.raft.testkit.check.ConfigurationSafetyCheck;
import dev.huck.raft.testkit.check.LeaderStepDownCheck;
import dev.huck.raft.testkit.check.LeaseSafetyCheck;
import dev.huck.raft.testkit.check.LogMatchingCheck;
import dev.huck.raft.testkit.check.ReplicatedTimeCheck;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.check.SyncIntervalCheck;
import dev.huck.raft.testkit.check.VoterCatchUpCheck;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimLog;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the invariant checks after every event, on the entries that a node wrote and on the state of its consensus core.
 */
public final class InvariantChecker implements SimLog.LogObserver {
    /**
     * How far a promoted voter may lag: three minimum election timeouts, for a completed catch-up round, the current
     * round, and the transmission.
     */
    private static final long CATCH_UP_NANOS = 3 * 600_000_000L;

    /**
     * How long a leader may lead without hearing from a quorum: the minimum election timeout, plus allowances for clock
     * drift and late timers.
     */
    private static final long CONTACT_NANOS = 2_400_000_000L;
    /**
     * How long a leader may lead after a quorum's latest messages were sent: the minimum plus the maximum election
     * timeout, plus allowances.
     */
    private static final long CONTACT_SINCE_SEND_NANOS = 3_000_000_000L;

    private final SimWorld world;
    private final InvariantViolationReporter report;
    private final Durability durability;
    private final long syncWindow;
    private final boolean leasesHold;
    private final CommittedLog committed = new CommittedLog();
    private final ElectionSafety elections;
    private final LeaderCompleteness completeness;
    private final CommitSafetyCheck commits;
    private final CommittedTruncationCheck kept;
    private final LogMatchingCheck matching;
    private final ConfigurationSafetyCheck configurations;
    private final MembershipChangeCheck rules;
    private final VoterCatchUpCheck caughtUp;
    private final VoteOncePerTerm votes;
    private final LeaseSafetyCheck leases;
    private final StateMachineSafetyCheck applied;
    private final Map<Long, SimHost> stores = new HashMap<>();

    /** Null for a group, because the default group's voters decide whose clocks count. */
    private @Nullable MajorityTimeCheck clocks;

    /**
     * The lost disks by store id. Their entries still count as acknowledged, because the remaining nodes are enough to
     * preserve them.
     */
    private final Map<Long, LostDisk> lost = new HashMap<>();

    /** The checks of each process, by process number. */
    private final List<@Nullable ProcessChecks> watched = new ArrayList<>();

    /** The contents of a lost disk, including entries that it had lost earlier. */
    private record LostDisk(SimLog log, long snapshot, List<LogPosition> forgotten, long last) {
        /** @param synced whether every entry must be synced before it is acknowledged */
        boolean vouchedFor(long index, long term, boolean synced) {
            return (synced ? log.holdsDurably(index, term) : log.holds(index, term))
                    || index <= snapshot
                    || forgotten.contains(new LogPosition(index, term))
                    || (!forgotten.isEmpty() && index < forgotten.get(0).index());
        }
    }

    /** The checks of one process, and its last known state. */
    private static final class ProcessChecks {
        final CachedConsensusView core;
        final TermAndIndexMonotonicityCheck progress;
        final LeaderAppendOnly appendOnly;
        final SyncIntervalCheck window;
        final LeaderStepDownCheck contact;
        final LeaderStepDownCheck contactSinceSend;
        final ReplicatedTimeCheck time;
        /** When the process's latest event ended. The state of the core is from that time. */
        long busyUntil;

        long commit;
        long base = -1;
        Configuration configuration = Configuration.EMPTY;

        ProcessChecks(ConsensusView core, InvariantViolationReporter report, String name, long syncWindow) {
            this.core = new CachedConsensusView(core);
            this.window = new SyncIntervalCheck(report, name, syncWindow);
            this.contact = new LeaderStepDownCheck(report, CONTACT_NANOS);
            this.contactSinceSend = new LeaderStepDownCheck(report, CONTACT_SINCE_SEND_NANOS);
            this.time = new ReplicatedTimeCheck(report);
            this.progress = new TermAndIndexMonotonicityCheck(report);
            this.appendOnly = new LeaderAppendOnly(report);
        }
    }

    /**
     * Creates the checks of a run.
     *
     * @param syncWindow how long an entry may stay unsynced, in nanoseconds; {@link Long#MAX_VALUE} for no limit
     * @param leasesHold whether clocks are accurate enough for leases
     */
    public InvariantChecker(SimWorld world, Durability durability, long syncWindow, boolean leasesHold) {
        this(world, world::violated, durability, syncWindow, leasesHold);
    }

    InvariantChecker(
            SimWorld world,
            InvariantViolationReporter report,
            Durability durability,
            long syncWindow,
            boolean leasesHold) {
        this.world = world;
        this.report = report;
        this.leasesHold = leasesHold;
        this.syncWindow = syncWindow;
        this.durability = durability;
        this.elections = new ElectionSafety(report);
        this.completeness = new LeaderCompleteness(report, committed);
        this.commits = new CommitSafetyCheck(report, this::holds, committed);
        this.kept = new CommittedTruncationCheck(report, committed);
        this.matching = new LogMatchingCheck(report);
        this.configurations = new ConfigurationSafetyCheck(report, committed);
        this.rules = new MembershipChangeCheck(report);
        this.caughtUp = new VoterCatchUpCheck(report, committed, this::last, CATCH_UP_NANOS);
        this.votes = new VoteOncePerTerm(report);
        this.leases = new LeaseSafetyCheck(report);
        this.applied = new StateMachineSafetyCheck(report, committed);
    }

    /**
     * Resets the checks, because the first node lost its entries before syncing them or sending them to another node.
     */
    void resetAfterLostBootstrap() {
        matching.resetAfterLostBootstrap();
        configurations.resetAfterLostBootstrap();
    }

    void checkClocks(MajorityTimeCheck check) {
        clocks = check;
    }

    VoteOncePerTerm votes() {
        return votes;
    }

    public StateMachineSafetyCheck applied() {
        return applied;
    }

    public int leaders() {
        return elections.leaders();
    }

    /**
     * Returns the last index of a store's log, synced or not. Includes lost entries, because the leader can't know that
     * they are lost.
     */
    private long last(long storeId) {
        SimHost host = stores.get(storeId);
        if (host == null) {
            LostDisk gone = lost.get(storeId);
            return gone == null ? 0 : gone.last();
        }
        List<LogPosition> forgotten = host.forgotten();
        long before =
                forgotten.isEmpty() ? 0 : forgotten.get(forgotten.size() - 1).index();
        return Math.max(before, Math.max(host.log().last().index(), host.durableLast()));
    }

    private boolean holds(long storeId, long index, long term) {
        SimHost host = stores.get(storeId);
        if (host != null) {
            return host.countsAsAcknowledged(index, term, durability == Durability.HIGH);
        }
        LostDisk gone = lost.get(storeId);
        return gone != null && gone.vouchedFor(index, term, durability == Durability.HIGH);
    }

    /** Returns the host that has this store on its disks. */
    @Nullable
    SimHost host(long storeId) {
        return stores.get(storeId);
    }

    boolean hasStore(long storeId) {
        return stores.containsKey(storeId);
    }

    /** Whether the host with this store is permanently down. */
    boolean isGone(long storeId) {
        SimHost host = stores.get(storeId);
        return host != null && host.isPermanentlyDown();
    }

    /** The index of the newest configuration that any log ever held. */
    long newestConfiguration() {
        return configurations.newest();
    }

    boolean hasIntactStore(long storeId) {
        SimHost host = stores.get(storeId);
        return host != null && !host.isDamaged() && !host.mayHaveLostEntries();
    }

    /** Records that a host's disks were wiped. */
    void wiped(SimHost host) {
        stores.forEach((storeId, of) -> {
            if (of.equals(host)) {
                lost.put(storeId, new LostDisk(host.log(), host.durableSnapshot(), host.forgotten(), last(storeId)));
            }
        });
        stores.values().removeIf(host::equals);
    }

    /** Records that a frame has arrived at a process. */
    void onFrameReceived(SimProcess process, SimProcess from, long left) {
        ProcessChecks known = watched(process);
        ConsensusView sender = from.core();
        if (known != null && sender != null) {
            known.contact.heard(sender.storeId(), process.host().monotonic(world.now()));
            known.contactSinceSend.heard(sender.storeId(), process.host().monotonic(left));
        }
    }

    /** Records that a process has resumed after a pause. */
    void onProcessResumed(SimProcess process) {
        ProcessChecks known = watched(process);
        if (known != null) {
            known.contact.onProcessResumed(process.host().monotonic(world.now()));
            known.contactSinceSend.onProcessResumed(process.host().monotonic(world.now()));
        }
    }

    private @Nullable ProcessChecks watched(SimProcess process) {
        return process.number() < watched.size() ? watched.get(process.number()) : null;
    }

    /**
     * Runs the checks after an event in a process.
     *
     * @param mayHaveChangedCore whether the event may have changed the consensus core
     */
    // This check runs after every event. A Raft core replaces its configuration object when the configuration changes.
    @SuppressWarnings("ReferenceEquality")
    void afterEvent(SimProcess process, boolean mayHaveChangedCore) {
        ConsensusView running = process.core();
        if (running == null) {
            return;
        }
        ProcessChecks before = watched(process);
        boolean isFirst = before == null;
        if (before == null) {
            before = new ProcessChecks(running, report, "n" + (process.host().number() + 1), syncWindow);
            while (watched.size() <= process.number()) {
                watched.add(null);
            }
            watched.set(process.number(), before);
            // A node restored from an old copy has forgotten its votes, and the other nodes ignore it.
            if (process.host().isReverted()) {
                stores.putIfAbsent(running.storeId(), process.host());
            } else {
                votes.started(running);
                stores.put(running.storeId(), process.host());
            }
        }
        CachedConsensusView core = before.core;
        // Some checks only need to run when the core has changed.
        boolean hasCoreChanged = (isFirst || mayHaveChangedCore) && core.refresh();
        // After a disk error the node stops syncing and shuts down.
        if (syncWindow < Long.MAX_VALUE && !process.hasDiskFailed()) {
            SimLog log = process.host().log();
            before.window.observe(
                    process.host().awakeNanos(world.eventStartNanos()),
                    log.last().index(),
                    log.durableLast());
        }
        before.busyUntil = world.now();
        // A node that has stopped, or is stopping after a disk failure, is not checked: its core may still say that it
        // leads.
        SimNodeHandle node = process.node();
        if (process.gateway() != null && !process.hasDiskFailed() && (node == null || !node.isStopped())) {
            before.contact.observe(core, process.host().monotonic(world.eventStartNanos()));
            before.contactSinceSend.observe(core, process.host().monotonic(world.eventStartNanos()));
        }
        before.time.observe(core);
        if (clocks != null) {
            observeClock(clocks, process.host(), core.configuration());
            if (core.role() == Role.LEADER) {
                clocks.onLeader(core.configuration());
            }
        }
        if (hasCoreChanged) {
            before.progress.observe(core);
            before.appendOnly.observe(core);
        }
        if (core.term() >= ForeignClusterFrameFactory.FIRST_TERM) {
            report.violated("foreign frames are ignored", "store " + core.storeId() + " is in term " + core.term());
        }
        if (process.isAlive() && core.role() == Role.LEADER) { // After a crash, the log may have changed.
            SimLog log = process.host().log();
            // The leader counts its own log.
            log.acknowledge(
                    durability == Durability.HIGH
                            ? log.durableLast()
                            : log.last().index());
        }
        if (process.isAlive()) {
            recovered(process, core);
        }
        // Before the commit index is checked: a node that was just elected has not committed anything in its term.
        if (hasCoreChanged && elections.observe(core)) {
            if (world.isTraced()) {
                world.trace(process.host().number(), "LEADS term " + core.term() + " as store " + core.storeId());
            }
            process.allowSnapshots();
            completeness.elected(core);
            configurations.observe(core);
            observeLease(process.host());
            stores.values().forEach(this::observeLease); // The leases of earlier leaders must have ended.
        }
        if (core.role() == Role.LEADER) {
            observeLease(process.host());
        }
        if (!hasCoreChanged) {
            return;
        }
        if (core.commitIndex() > before.commit || core.base().index() > before.commit) {
            configurations.checkActiveIsInLog(core);
            commits.observe(core, before.commit, before.configuration);
            before.commit = core.commitIndex();
        }
        rules.observe(core, before.configuration);
        caughtUp.observe(world.now(), core, before.configuration);
        if (before.base >= 0 && core.base().index() > before.base && process.isAlive()) {
            checkCompaction(process.host(), core.base().index());
        }
        if (before.configuration != core.configuration()
                || before.base != core.base().index()) {
            configurations.observe(core);
            before.configuration = core.configuration();
            process.host().configuration(before.configuration);
            before.base = core.base().index();
        }
    }

    private void observeClock(MajorityTimeCheck check, SimHost host, Configuration configuration) {
        int voters = 0;
        long voter = 0;
        for (Member member : configuration.members()) {
            if (member.votesInNew() || member.votesInOld()) {
                voters++;
                voter = member.storeId();
            }
        }
        if (voters == 1) {
            check.onUnconfirmed(stores.getOrDefault(voter, host));
        }
    }

    /** A node would survive this mistake by fetching all data again, and so it would pass for damage of its disk. */
    private void checkCompaction(SimHost host, long base) {
        if (host.stateFolder().isUsed() && base > host.durableSnapshot()) {
            report.violated(
                    "compact only what is durable",
                    "n" + (host.number() + 1) + " compacts its log up to entry " + base
                            + ", and its state is durable up to entry " + host.durableSnapshot());
        }
    }

    private void observeLease(SimHost host) {
        SimProcess process = host.process();
        ProcessChecks known = process == null ? null : watched(process);
        ConsensusView core = process == null || !process.isAlive() ? null : process.core();
        if (leasesHold && core != null && known != null) {
            leases.observe(core, host.monotonic(Math.max(world.now(), known.busyUntil)));
        }
    }

    /** Called when a process has crashed, before its unsynced data is lost. */
    void onProcessDied(SimProcess process) {
        ConsensusView core = process.core();
        if (core != null) {
            recovered(process, core); // The node may have finished recovering in its last event.
        }
    }

    private void recovered(SimProcess process, ConsensusView core) {
        SimHost host = process.host();
        if (host.needsRecovery() && !host.isReverted() && !core.isRecovering()) {
            checkRecovered(host);
        }
    }

    /**
     * Checks a node that had lost data and has finished recovering: its disk must hold every committed entry that it
     * had acknowledged.
     */
    private void checkRecovered(SimHost host) {
        for (LogPosition at : host.forgotten()) {
            boolean isCommitted = at.index() <= committed.last() && committed.term(at.index()) == at.term();
            if (isCommitted && !host.holdsDurably(at.index(), at.term())) {
                report.violated(
                        "recovering",
                        "n" + (host.number() + 1) + " votes again, and committed entry " + at
                                + " that it had acknowledged is not on its disk");
            }
        }
        host.markRecovered();
    }

    /**
     * Handles a power failure of all hosts at once. Committed entries that are on no voter's disk are forgotten, even
     * if a learner has them; all other committed entries must be preserved.
     *
     * @return the last committed entry that is preserved
     */
    long onTotalPowerLoss(List<SimHost> hosts) {
        Configuration newest = hosts.stream()
                .map(SimHost::configuration)
                .max(Comparator.comparingLong(Configuration::index))
                .orElseThrow();
        long last = committed.last();
        while (last > 0 && !isHeldByVoter(newest, new LogPosition(last, committed.term(last)), null)) {
            last--;
        }
        committed.truncate(last);
        applied.truncate(last);
        return last;
    }

    /** Whether a voter of this configuration still has the last committed entry, synced or not. */
    boolean isCommittedLogHeld(Configuration configuration) {
        long last = committed.last();
        return last == 0 || isHeldByVoter(configuration, new LogPosition(last, committed.term(last)), null);
    }

    boolean isHeldByVoter(Configuration configuration, LogPosition entry, @Nullable SimHost except) {
        return configuration.members().stream().anyMatch(member -> {
            SimHost host = stores.get(member.storeId());
            return configuration.isVoter(member.storeId())
                    && host != null
                    && !host.equals(except)
                    && host.holds(entry.index(), entry.term());
        });
    }

    @Override
    public void appended(LogPosition previous, LogEntry entry) {
        matching.appended(previous, entry);
        configurations.appended(entry);
        if (clocks != null) {
            clocks.appended(entry);
        }
    }

    @Override
    public void dropped(LogEntry entry) {
        kept.dropped(entry);
    }
}
