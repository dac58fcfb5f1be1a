package dev.huck.runtime.comparison;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.SchemaAware;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateChoice;
import dev.huck.runtime.machine.StateDigest;
import dev.huck.runtime.reply.DeterministicHash;
import dev.huck.runtime.storage.SuspicionFile;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Has the log {@linkplain StateChoice choose one state} when no majority of the replicas agrees, and acts on the choice. A replica
 * proposes only itself, and the first proposal counts. State machine thread only.
 */
public final class StateChooser {
    private static final Logger LOG = EngineLogger.of(StateChooser.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a leader waits for the replica that has answered the write, which may notice the difference a second later. */
    private static final int LEADER_TICKS = 5;

    /** How long any other replica waits, because the leader may never notice the difference. */
    private static final int FOLLOWER_TICKS = 12;

    /** How long a replica waits that differed before its start, so that any other comes first. */
    private static final int SUSPECT_TICKS = 2 * FOLLOWER_TICKS;

    private static final int TICKS_PER_TRANSFER = 6;

    private final long self;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final StateComparer.Log log;
    private final ClusterAdmin cluster;
    private final DivergenceDetector detector;
    private final StateComparer comparer;
    private final StateMachineRebuilder rebuilder;
    private final DivergenceStatus status;
    private final SuspicionTracker suspicion;
    private final ChosenStateTransfer transfer;

    /** The recent entries whose results this replica has given to its own clients, by index modulo the number of kept digests. */
    private final BitSet answered = new BitSet();

    /** The last difference that no majority has decided. */
    private @Nullable StateDivergence finding;

    /** Whether no member can yet make a majority for one state. */
    private boolean isDecisive;

    /** The index of the first such difference in checksums; 0 for none. */
    private long firstChecksumIndex;

    /** Whether a majority has been found to agree since the provisional choice. */
    private boolean hasMajority;

    private long seenNumber;
    private long seenIndex;
    /** The applied index when the last choice was seen. */
    private long seenAt;

    /** How often a majority's results were equal to this replica's while only checksums could end its suspicion. */
    private long equalResults;

    private boolean needsCopy;
    private boolean hasAskedForComparison;
    private boolean isProposing;
    private boolean isTicking;
    private boolean isStarted;
    /** The ticks since the last choice, or since the difference was found. */
    private int ticks;

    public StateChooser(
            BatchExecutor inbox,
            ReplicatedState state,
            StateComparer.Log log,
            ClusterAdmin cluster,
            DivergenceDetector detector,
            StateComparer comparer,
            StateMachineRebuilder rebuilder,
            ChosenStateTransfer transfer) {
        this.status = rebuilder.status();
        this.self = status.self();
        this.suspicion = status.suspicion();
        this.inbox = inbox;
        this.state = state;
        this.log = log;
        this.cluster = cluster;
        this.detector = detector;
        this.comparer = comparer;
        this.rebuilder = rebuilder;
        this.transfer = transfer;
        detector.onSearched(this::onDifference);
        comparer.onCompared(this::onCompared);
    }

    /** @param logged the last index in this node's log */
    public void start(long logged) {
        suspicion.start(logged);
        isStarted = true;
        checkChoice();
    }

    public void stop() {
        isStarted = false;
        transfer.stop();
    }

    /** @param isAnswered whether a client of this node has got a result of the entry from this replica */
    public void onApplied(long index, boolean isAnswered) {
        answered.set(bitOf(index), isAnswered);
        checkChoice();
    }

    private static int bitOf(long index) {
        return (int) (index % StateDigest.MAX_KEPT_DIGESTS);
    }

    public void onStateReplaced() {
        seenNumber = 0;
        isDecisive = false;
        if (!state.choice().isSuperseded() && state.choice().index() > seenIndex) {
            forgetDifferences(); // The leader has sent a snapshot of the chosen state.
        }
        seenIndex = state.choice().isSuperseded() ? 0 : state.choice().index();
        checkChoice();
    }

    // ---- what the comparisons find

    /** Called whenever a member's results are found equal to this replica's. */
    public void onEqualResults() {
        SuspicionFile suspected = suspicion.current();
        if (suspected == null || !isMajority(detector.membersMatchingFrom(suspected.index()))) {
            return;
        }
        if (!suspected.isInChecksum() || !comparer.canCompare()) {
            suspicion.clear();
        } else if (suspicion.fromEarlierRun() != null && Long.bitCount(++equalResults) == 1) {
            // Regular comparisons may be turned off. The pauses double, so that the log of an idle group hardly grows.
            var unused = comparer.compare();
        }
    }

    private void onCompared(StateComparison comparison) {
        SuspicionFile suspected = suspicion.current();
        if (suspected != null && comparison.index() >= suspected.index() && isMajority(comparison.equalMembers())) {
            suspicion.clear();
        }
        StateDivergence divergence = comparison.divergence();
        if (isMajority(comparison.equalMembers()) && !state.isSettled(comparison.index())) {
            onMajority();
        } else if (divergence != null) {
            onDifference(divergence, comparison.missingMembers().isEmpty());
        }
    }

    private boolean isMajority(Set<Long> members) {
        return members.size() > 1 && state.configuration().isQuorum(members::contains);
    }

    private void onMajority() {
        if (state.canChoose()) {
            forgetDifferences();
            hasMajority = state.choice().provisional() != 0;
            act();
        }
    }

    private void forgetDifferences() {
        status.forgetUndecided();
        finding = null;
        isDecisive = false;
        firstChecksumIndex = 0;
    }

    /** @param isComplete whether all members have taken part */
    private void onDifference(StateDivergence found, boolean isComplete) {
        if (state.isSettled(found.index())) {
            return;
        }
        if (found.outlier() != 0) {
            finding = null;
            hasMajority = state.choice().provisional() != 0;
        } else {
            ticks = finding == null && state.choice().provisional() == 0 ? 0 : ticks;
            finding = found;
            isDecisive = isComplete && !mayBeMendedByRebuilds(found);
        }
        act();
    }

    /** The other replicas first rebuild a state that reads may have changed, so only a later comparison counts. */
    private boolean mayBeMendedByRebuilds(StateDivergence found) {
        if (found.part() == null || !SchemaAware.of(state.machine()).canReadsChangeState()) {
            return false;
        }
        firstChecksumIndex = firstChecksumIndex == 0 ? found.index() : firstChecksumIndex;
        return found.index() == firstChecksumIndex;
    }

    // ---- what the log decides

    /** Ends a suspicion if this replica has the chosen state, or if no other member is left to differ from. */
    private void checkSuspicion(StateChoice choice) {
        SuspicionFile suspected = suspicion.current();
        if (suspected != null
                && !choice.isSuperseded()
                && state.index() >= suspected.index()
                && (choice.index() > suspected.index()
                        || state.configuration().members().size() == 1)) {
            suspicion.clear();
        }
    }

    private void checkChoice() {
        StateChoice choice = state.choice();
        checkSuspicion(choice);
        if (choice.number() == seenNumber || !isStarted) {
            return;
        }
        seenNumber = choice.number();
        seenAt = state.index();
        ticks = 0;
        hasMajority = false;
        hasAskedForComparison = false;
        if (choice.index() != seenIndex) {
            seenIndex = choice.index();
            onFinalChoice(choice);
        }
        StateDivergence found = finding;
        if (choice.provisional() == self && found != null) {
            // A replay may not compute this state again.
            inbox.execute(() -> transfer.saveStateFrom(found.index()));
        }
        inbox.execute(this::act);
    }

    private void onFinalChoice(StateChoice choice) {
        forgetDifferences();
        needsCopy = choice.isSuperseded();
        if (choice.isSuperseded()) {
            suspicion.record(choice.index() - 1, /* isOutlier= */ false, /* isInChecksum= */ true);
            rebuilder.discardOutcomes();
            status.onSuperseded(!mayInstall(choice));
        } else if (choice.index() == state.index() && choice.chosen() == self) {
            LOG.warn("entry {} chooses this node's state, and the other nodes install it", choice.index());
            status.onChosen(choice.index());
            inbox.execute(() -> transfer.saveStateFrom(choice.index()));
        }
    }

    /** With another program, this replica may have the only right data, and would soon differ again. */
    private boolean mayInstall(StateChoice choice) {
        return choice.program() == StateChoice.ANY_PROGRAM || choice.program() == program();
    }

    private long program() {
        long code = SchemaAware.of(state.machine()).codeFingerprint();
        return DeterministicHash.mix(code, state.machine().versions().newest()) | 1;
    }

    // ---- acting

    private void act() {
        StateChoice choice = state.choice();
        if (!isStarted
                || !state.canChoose()
                || !(choice.isSuperseded() || choice.provisional() != 0 || status.isUndecided())) {
            return;
        }
        if (!isTicking) {
            isTicking = true;
            inbox.schedule(TICK_NANOS, this::tick);
        }
        if (state.outOfServiceError() != null) {
            return;
        }
        if (choice.isSuperseded()) {
            replaceState(choice);
        } else if (choice.provisional() == 0) {
            proposeSelf(choice);
        } else if (hasMajority || (choice.provisional() == self && suspicion.wasOutlier())) {
            propose(choice.chooseProvisionally(0));
        } else if (choice.provisional() == self && isDecisive) {
            propose(choice.chooseFinally(self, program()));
        }
    }

    private void tick() {
        isTicking = false;
        ticks++;
        StateChoice choice = state.choice();
        if (isStarted && state.outOfServiceError() == null) {
            if (choice.provisional() != 0 && !choice.isSuperseded()) {
                lookForMajority(choice);
            }
            long serving =
                    choice.provisional() != 0 ? choice.provisional() : choice.isSuperseded() ? choice.chosen() : self;
            if (serving != self && ticks % TICKS_PER_TRANSFER == 2) {
                transferLeadershipTo(serving);
            }
        }
        act();
    }

    private void replaceState(StateChoice choice) {
        rebuilder.discardOutcomes();
        if (needsCopy) {
            needsCopy = false;
            LOG.error(
                    "entry {} chooses the state of {}, so this node serves nothing until it has installed that state{}",
                    choice.index(),
                    status.nodes(Set.of(choice.chosen())),
                    mayInstall(choice) ? "" : ". The programs differ, so an operator must first send RAFT CHOOSE");
            rebuilder.copier().keepCopy(choice.index());
        }
        if (mayInstall(choice)) {
            transfer.fetch();
        }
    }

    private void proposeSelf(StateChoice choice) {
        StateDivergence found = finding;
        boolean isLeader = log.isLeader();
        boolean isFirst = found != null && (found.exact() ? answered.get(bitOf(found.index())) : isLeader);
        boolean isDue = suspicion.fromEarlierRun() == null
                ? isFirst || ticks >= (isLeader ? LEADER_TICKS : FOLLOWER_TICKS)
                : !suspicion.wasOutlier() && ticks >= SUSPECT_TICKS;
        if (isDue) {
            propose(isDecisive ? choice.chooseFinally(self, program()) : choice.chooseProvisionally(self));
        }
    }

    /** Equal results prove nothing where states can be compared, but they are the reason to compare them once more. */
    private void lookForMajority(StateChoice choice) {
        if (ticks < LEADER_TICKS || !isMajority(detector.membersMatchingFrom(seenAt))) {
            return;
        }
        if (!comparer.canCompare()) {
            onMajority();
        } else if (!hasAskedForComparison) {
            hasAskedForComparison = true;
            LOG.info("comparing the states again, because only {} serves", status.nodes(Set.of(choice.provisional())));
            var unused = comparer.compare();
        }
    }

    /** A leader that refuses clients also refuses the writes that the serving replica forwards. */
    private void transferLeadershipTo(long serving) {
        Configuration configuration = state.configuration();
        Member member = configuration.member(serving);
        if (log.isLeader() && member != null && configuration.isVoter(serving) && !cluster.isUnresponsive(serving)) {
            var unused = cluster.transferLeadership(member.nodeId());
        }
    }

    private void propose(Command command) {
        if (!isProposing) {
            isProposing = true;
            var unused = log.write(command).whenComplete((result, failure) -> inbox.execute(() -> isProposing = false));
        }
    }
}
