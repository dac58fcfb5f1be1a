package dev.huck.runtime.comparison;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateDigest;
import dev.huck.runtime.message.DigestMessage.DigestReply;
import dev.huck.runtime.message.DigestMessage.DigestReport;
import dev.huck.runtime.message.DigestMessage.DigestRequest;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects members whose state machines have diverged. Each member sends its state digest to all other members once a
 * second. A node that receives a different digest asks all members for their digests at that index, bisects for the
 * first differing entry, and determines which member differs from the majority. State machine thread only.
 */
public final class DivergenceDetector {
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long self;
    private final StateDigestChannel channel;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final LongSupplier clock;
    private final Consumer<StateDivergence> listener;
    private final StateDigest digest;
    /** For each peer, the oldest digest report about an entry that this node has not applied yet. */
    private final Map<Long, DigestReport> deferredReports = new TreeMap<>();
    /** For each peer with a different state, the divergence that was last reported. */
    private final Map<Long, StateDivergence> reportedByPeer = new TreeMap<>();

    /** For each peer, the last index at which its digest was equal to this node's. */
    private final Map<Long, Long> matchIndexes = new TreeMap<>();

    private @Nullable DivergenceSearch inquiry;
    private BiConsumer<StateDivergence, Boolean> onSearched = (finding, isComplete) -> {};
    private LongConsumer onMatch = peer -> {};
    private long lastRequestId;
    private boolean isStopped;
    private boolean slowsDownWhenIdle;

    /** The last applied index when the last report was due. */
    private long reportedIndex;

    /**
     * A search for the first entry at which two states differ, starting from the index at which a difference was
     * noticed.
     */
    private static final class DivergenceSearch {
        /** The id of the current digest request. */
        long call;
        /** This node's digest at the index at which the search started. */
        final long ownDigest;
        /** The store ids of the members, grouped by their digest. */
        final Map<Long, TreeSet<Long>> groups = new TreeMap<>();
        /** Each member's first response, which says how far back the member remembers digests. */
        final Map<Long, DigestReply> first = new TreeMap<>();
        /** The store id of the peer with which this node bisects; 0 while all members are being asked. */
        long partner;
        /**
         * The last index known to be equal, and the first index known to differ. Digests that the partner reported
         * before the search are ignored, because the partner may have restarted since then and computed different
         * results.
         */
        long low;

        long high;
        /** The partner's digest at {@link #high}. */
        long partnerDigest;

        /** The first index whose digest both nodes remember, according to the partner's last response. */
        long oldest;
        /** The last index whose digest both nodes know. */
        long newest;
        /** Whether the bisection is finished and the partner is being asked to confirm that its state still differs. */
        boolean isConfirming;

        DivergenceSearch(long call, long at, long ownDigest) {
            this.call = call;
            this.high = at;
            this.ownDigest = ownDigest;
        }

        void addResponse(DigestReply answer) {
            first.put(answer.storeId(), answer);
            groups.computeIfAbsent(answer.digest(), any -> new TreeSet<>()).add(answer.storeId());
        }

        int answers() {
            return groups.values().stream().mapToInt(TreeSet::size).sum();
        }

        Set<Long> others() {
            Set<Long> others = new TreeSet<>();
            groups.forEach((digest, stores) -> {
                if (digest != ownDigest) {
                    others.addAll(stores);
                }
            });
            return others;
        }
    }

    /**
     * Creates a detector that sends no digests until {@link #start} is called.
     *
     * @param clock this node's wall clock, which earlier releases compare with their own
     * @param listener is notified once of each divergence
     */
    public DivergenceDetector(
            StateDigestChannel channel,
            BatchExecutor inbox,
            ReplicatedState state,
            LongSupplier clock,
            Consumer<StateDivergence> listener) {
        this.self = channel.self();
        this.channel = channel;
        this.inbox = inbox;
        this.state = state;
        this.clock = clock;
        this.listener = listener;
        this.digest = state.digest();
        // Responses to an earlier process of this node may still arrive, so request ids must not repeat.
        this.lastRequestId = clock.getAsLong();
    }

    public void start() {
        scheduleReport(REPORT_INTERVAL_NANOS);
    }

    /** Sends digests less often while nothing is applied, as a node may have many idle groups. Call before starting. */
    public void slowDownWhenIdle() {
        slowsDownWhenIdle = true;
    }

    /** Sets the listener that gets a member's store id whenever its digest equals this node's. Call before starting. */
    public void onMatch(LongConsumer listener) {
        onMatch = listener;
    }

    /** Sets the listener that gets the finding of every search, and whether all members have taken part. */
    void onSearched(BiConsumer<StateDivergence, Boolean> listener) {
        onSearched = listener;
    }

    /** Returns this member, and those whose digests were equal to its own at an index or later. */
    Set<Long> membersMatchingFrom(long index) {
        Set<Long> members = new TreeSet<>(matchIndexes.keySet());
        members.removeIf(member -> matchIndexes.getOrDefault(member, 0L) < index);
        members.add(self);
        return members;
    }

    private void scheduleReport(long delayNanos) {
        inbox.schedule(delayNanos, this::broadcastDigest);
    }

    public void stop() {
        isStopped = true;
    }

    /** Discards all findings, because the state machine was restored from a snapshot. */
    public void onStateReplaced() {
        inquiry = null;
        deferredReports.clear();
        reportedByPeer.clear();
        matchIndexes.clear();
    }

    /** Compares the deferred digest reports whose entries this node has applied meanwhile. */
    public void onApplied() {
        if (!deferredReports.isEmpty()) {
            deferredReports.values().removeIf(report -> report.index() <= digest.index() && compare(report));
        }
    }

    private void broadcastDigest() {
        if (isStopped) {
            return;
        }
        Configuration configuration = state.configuration();
        if (state.isComparable() && digest.index() > 0 && configuration.member(self) != null) {
            DigestReport report = new DigestReport(self, digest.index(), digest.value(), clock.getAsLong());
            forEachPeer(configuration, member -> channel.send(member.address(), member.storeId(), report));
        }
        boolean isIdle = slowsDownWhenIdle && digest.index() == reportedIndex && reportedIndex > 0;
        reportedIndex = digest.index();
        scheduleReport(isIdle ? IDLE_REPORT_INTERVAL_NANOS : REPORT_INTERVAL_NANOS);
    }

    private void forEachPeer(Configuration configuration, Consumer<Member> what) {
        for (Member member : configuration.members()) {
            if (member.storeId() != self) {
                what.accept(member);
            }
        }
    }

    /** Handles a member's periodic digest report. */
    public void onReport(DigestReport report) {
        if (!state.isComparable() || state.configuration().member(report.storeId()) == null) {
            return;
        }
        if (report.index() > digest.index()) {
            deferredReports.putIfAbsent(report.storeId(), report);
        } else {
            compare(report);
        }
    }

    private boolean compare(DigestReport report) {
        if (!digest.hasDigestAt(report.index()) || state.isSettled(report.index())) {
            return true;
        }
        long peer = report.storeId();
        if (digest.at(report.index()) == report.digest()) {
            matchIndexes.put(peer, report.index());
            onMatch.accept(peer);
            reportedByPeer.remove(peer);
        } else if (inquiry == null && !isSettled(reportedByPeer.get(peer))) {
            begin(report.index());
        }
        return true;
    }

    /**
     * A finding is final only if it names a member that differs from the majority. Until then, members that
     * lagged or were down may still decide it.
     */
    private static boolean isSettled(@Nullable StateDivergence finding) {
        return finding != null && finding.outlier() != 0;
    }

    // ---- the search

    private void begin(long at) {
        DivergenceSearch begun = new DivergenceSearch(++lastRequestId, at, digest.at(at));
        inquiry = begun;
        begun.addResponse(answer(begun.call, at));
        Configuration configuration = state.configuration();
        forEachPeer(configuration, member -> ask(member.storeId(), begun.call, at));
        onTimeout(begun, () -> {
            if (begun.partner == 0) {
                search(begun);
            }
        });
    }

    private void ask(long peer, long call, long index) {
        String address = channel.addressOf(peer);
        if (address != null) {
            channel.send(address, peer, new DigestRequest(call, index));
        }
    }

    private void onTimeout(DivergenceSearch of, Runnable otherwise) {
        inbox.schedule(RESPONSE_TIMEOUT_NANOS, () -> {
            if (inquiry == of) {
                otherwise.run();
            }
        });
    }

    /** Responds to another member's request for the digest at an index. */
    public void onRequest(DigestRequest question, String sender) {
        channel.send(sender, 0, answer(question.call(), question.index()));
    }

    private DigestReply answer(long call, long at) {
        if (state.choice().isSuperseded()) {
            return new DigestReply(call, self, at, 1, 0, 0); // The empty range keeps this state out of the search.
        }
        return new DigestReply(call, self, at, digest.oldest(), digest.index(), digest.at(at));
    }

    /** Handles a member's response to a digest request. */
    public void onResponse(DigestReply answer) {
        DivergenceSearch current = inquiry;
        if (current == null || answer.call() != current.call) {
            CoverageMark.DIVERGENCE_IGNORES_EARLIER_REPLY.reachIf(current != null);
            return;
        }
        if (current.partner == 0) {
            if (answer.isKnown() && state.configuration().member(answer.storeId()) != null) {
                current.addResponse(answer);
            }
            if (current.answers() == state.configuration().members().size()) {
                search(current);
            }
        } else if (answer.storeId() == current.partner && current.isConfirming) {
            confirmed(current, answer);
        } else if (answer.storeId() == current.partner) {
            updateRange(current, answer);
            narrow(current, answer);
        }
    }

    /** Starts bisecting with one differing member, after all members have responded or the timeout has expired. */
    private void search(DivergenceSearch current) {
        DigestReply partner = null;
        int largestGroup = 0;
        for (Map.Entry<Long, TreeSet<Long>> group : current.groups.entrySet()) {
            if (group.getKey() != current.ownDigest && group.getValue().size() > largestGroup) {
                largestGroup = group.getValue().size();
                partner = withLongestHistory(current, group.getValue());
            }
        }
        if (partner == null || current.ownDigest != digest.at(current.high)) {
            inquiry = null; // The differing state machine was rebuilt meanwhile, or its node has stopped responding.
            return;
        }
        current.partner = partner.storeId();
        current.partnerDigest = partner.digest();
        updateRange(current, partner);
        onTimeout(current, () -> inquiry = null);
        next(current);
    }

    private static DigestReply withLongestHistory(DivergenceSearch current, Set<Long> group) {
        return group.stream()
                .map(current.first::get)
                .min(Comparator.comparingLong(DigestReply::oldest))
                .orElseThrow();
    }

    private void updateRange(DivergenceSearch current, DigestReply of) {
        current.oldest = Math.max(of.oldest(), digest.oldest());
        current.newest = Math.min(of.newest(), digest.index());
    }

    private void next(DivergenceSearch current) {
        if (current.high - current.low <= 1 || current.high <= current.oldest) {
            confirm(current);
            return;
        }
        // First check the oldest entry whose digest both nodes remember, then bisect.
        long middle = current.low < current.oldest ? current.oldest : (current.low + current.high) >>> 1;
        ask(current.partner, current.call, middle);
    }

    private void narrow(DivergenceSearch current, DigestReply answer) {
        long at = answer.index();
        if (at <= current.low || at >= current.high) {
            return;
        }
        if (!answer.isKnown() && at > answer.newest()) {
            CoverageMark.DIVERGENCE_PARTNER_REBUILT.reach();
            inquiry = null; // The partner was rebuilt meanwhile and has not caught up, so the search might never end.
            return;
        }
        if (answer.isKnown() && digest.hasDigestAt(at)) {
            if (answer.digest() == digest.at(at)) {
                current.low = at;
            } else {
                CoverageMark.DIVERGENCE_BISECTED.reach();
                current.high = at;
                current.partnerDigest = answer.digest();
            }
        }
        next(current);
    }

    /**
     * Asks the partner once more, with a new request id, whether its state still differs. A partner that was rebuilt
     * during the search has responded first from its old state and then from its new state, which makes the result
     * meaningless. The request is for the newest index that both nodes had, because the digests used in the search may
     * have been evicted.
     */
    private void confirm(DivergenceSearch current) {
        current.isConfirming = true;
        current.call = ++lastRequestId;
        ask(current.partner, current.call, Math.max(current.newest, current.high));
    }

    private void confirmed(DivergenceSearch current, DigestReply answer) {
        if (answer.isKnown() && digest.hasDigestAt(answer.index()) && answer.digest() != digest.at(answer.index())) {
            if (current.high - current.low == 1
                    && digest.matchesAlternativeHashing(current.high, current.partnerDigest)) {
                reconcileHashing(current);
            } else {
                end(current);
            }
        } else {
            inquiry = null;
        }
    }

    /**
     * Handles digests that differ only because one state machine uses a command table and the other does not, although
     * their replies are equal. To keep the digests comparable, the smaller group of members adopts the larger group's
     * way of hashing results. If the groups are equally large, the group without the lowest store id adapts.
     */
    private void reconcileHashing(DivergenceSearch current) {
        inquiry = null;
        int ours = sizeOfGroup(current, self);
        int partnerDigest = sizeOfGroup(current, current.partner);
        if (ours < partnerDigest
                || (ours == partnerDigest && lowestOfGroup(current, current.partner) < lowestOfGroup(current, self))) {
            digest.rehashFrom(current.high);
        }
    }

    private static int sizeOfGroup(DivergenceSearch current, long store) {
        return current.groups.values().stream()
                .filter(group -> group.contains(store))
                .mapToInt(TreeSet::size)
                .sum();
    }

    private static long lowestOfGroup(DivergenceSearch current, long store) {
        return current.groups.values().stream()
                .filter(group -> group.contains(store))
                .mapToLong(TreeSet::first)
                .sum();
    }

    private void end(DivergenceSearch current) {
        inquiry = null;
        Set<Long> others = current.others();
        StateDivergence finding =
                new StateDivergence(current.high, current.high - current.low == 1, findOutlier(current), others);
        boolean isNew = false;
        for (long other : others) {
            isNew |= !finding.equals(reportedByPeer.put(other, finding));
        }
        if (isNew) {
            listener.accept(finding);
        }
        onSearched.accept(
                finding, current.answers() == state.configuration().members().size());
    }

    private long findOutlier(DivergenceSearch current) {
        return Outlier.among(current.groups.values(), state.configuration(), self, (one, other) -> false);
    }
}
