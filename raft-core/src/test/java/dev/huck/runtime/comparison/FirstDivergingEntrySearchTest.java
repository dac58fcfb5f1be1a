package dev.huck.runtime.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateDigest;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.DigestMessage.DigestReply;
import dev.huck.runtime.message.DigestMessage.DigestReport;
import dev.huck.runtime.message.DigestMessage.DigestRequest;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.FaultyCounterMachine;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.MemoryDisk;
import dev.huck.runtime.testing.TestTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests one node's search for the first diverging entry step by step; each test scripts the responses of the other
 * members.
 */
class FirstDivergingEntrySearchTest {
    private static final long SELF = 1;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int WINDOW = StateDigest.MAX_KEPT_DIGESTS;

    private final ManualEventThread machineThread = new ManualEventThread();
    private final ReplicatedState state;
    private final PeerMessenger peers;
    private final DivergenceDetector agreement;
    private final List<StateDivergence> findings = new ArrayList<>();
    private final List<SentRequest> asked = new ArrayList<>();
    private int reports;

    private record SentRequest(long peer, long call, long index) {}

    FirstDivergingEntrySearchTest() throws IOException {
        state = new ReplicatedState(
                MachineSource.inHeap(() -> new FaultyCounterMachine(() -> false)),
                SnapshotStore.open(new MemoryDisk(), 2),
                () -> 0,
                () -> 0);
        peers = new PeerMessenger(
                SELF,
                new DataDirectoryIncarnation(1, SELF),
                address(SELF),
                new TestTransport(this::sent),
                1,
                new NodeMetrics());
        members(3, 0);
        agreement = new DivergenceDetector(
                new PeerDigestChannel(peers),
                new BatchExecutor(machineThread, machineThread::execute),
                state,
                () -> 0,
                findings::add);
        agreement.start();
    }

    private void sent(String address, byte[] frame) {
        try {
            DigestMessage message = (DigestMessage) PeerCodec.decode(frame).message();
            if (message instanceof DigestRequest question) {
                asked.add(new SentRequest(Long.parseLong(address.split("[.:]")[3]), question.call(), question.index()));
            } else if (message instanceof DigestReport) {
                reports++;
            }
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    private static String address(long store) {
        return "10.0.0." + store + ":7481";
    }

    private void members(int voters, int learners) {
        List<Member> members = new ArrayList<>();
        for (long store = 1; store <= voters + learners; store++) {
            VotingStatus voting = store <= voters ? VotingStatus.VOTER : VotingStatus.LEARNER;
            members.add(new Member(store, "n" + store, address(store), voting, Member.SupportedVersions.CURRENT));
        }
        Configuration configuration = new Configuration(1, members, Configuration.Settings.DEFAULT);
        peers.setConfiguration(configuration);
        state.configured(configuration);
    }

    private void apply(long to) {
        for (long index = state.digest().index() + 1; index <= to; index++) {
            state.digest().applied(new LogEntry(index, 1, LogEntryCodec.noop(index)));
        }
        agreement.onApplied();
    }

    private void reported(long peer, long index, long digest) {
        agreement.onReport(new DigestReport(peer, index, digest, 0));
    }

    /** Returns and clears the digest requests that the node has sent since the last call. */
    private List<SentRequest> takeRequests() {
        List<SentRequest> news = List.copyOf(asked);
        asked.clear();
        return news;
    }

    private SentRequest takeSingleRequest() {
        List<SentRequest> news = takeRequests();
        assertEquals(1, news.size(), news.toString());
        return news.get(0);
    }

    private void answer(SentRequest question, long peer, long oldest, long newest, long digest) {
        agreement.onResponse(new DigestReply(question.call, peer, question.index, oldest, newest, digest));
    }

    /** Responds like a peer whose digests match up to the given index and differ after it. */
    private void answer(SentRequest question, long matchesUpTo) {
        long right = state.digest().at(question.index);
        answer(question, question.peer, 1, 1_000_000, question.index <= matchesUpTo ? right : ~right);
    }

    /**
     * Starts a search in which member 2 differs at the index and member 3 agrees, and returns the first bisection
     * request to member 2.
     */
    private SentRequest startSearch(long at) {
        reported(2, at, ~state.digest().at(at));
        List<SentRequest> all = takeRequests();
        assertEquals(List.of(2L, 3L), all.stream().map(SentRequest::peer).toList());
        answer(all.get(1), at);
        assertEquals(List.of(), takeRequests(), "not all have answered");
        answer(all.get(0), 0);
        return takeSingleRequest();
    }

    /** Responds to all further requests as member 2, whose digests match up to the given index. */
    private void answerAll(SentRequest first, long matchesUpTo) {
        for (SentRequest next = first; next != null; next = asked.isEmpty() ? null : takeSingleRequest()) {
            assertEquals(2, next.peer);
            answer(next, matchesUpTo);
        }
    }

    @Test
    void searchStartsOnceAllMembersRespondAndFindsFirstDivergingEntry() {
        apply(100);
        answerAll(startSearch(100), 59);
        assertEquals(List.of(new StateDivergence(60, true, 2, Set.of(2L))), findings);
    }

    @Test
    void knownDivergenceIsNotSearchedAgainUntilPeerHasAgreedOnce() {
        apply(100);
        answerAll(startSearch(100), 59);
        reported(2, 100, 1);
        assertEquals(List.of(), takeRequests());
        reported(2, 100, state.digest().at(100));
        apply(200);
        answerAll(startSearch(200), 179);
        assertEquals(
                List.of(60L, 180L),
                findings.stream().map(StateDivergence::index).toList());
    }

    @Test
    void divergenceIsReportedAgainAfterLocalRebuild() {
        apply(100);
        answerAll(startSearch(100), 59);
        agreement.onStateReplaced();
        answerAll(startSearch(100), 59);
        assertEquals(2, findings.size());
    }

    @Test
    void localRebuildCancelsRunningSearch() {
        apply(100);
        SentRequest question = startSearch(100);
        agreement.onStateReplaced();
        answer(question, 59);
        assertEquals(List.of(), takeRequests());
    }

    @Test
    void oldestReportOfPeerThatIsAheadIsComparedOnceItsEntryIsApplied() {
        reported(2, 100, 1);
        reported(2, 200, 2);
        apply(99);
        assertEquals(List.of(), takeRequests());
        apply(100);
        assertEquals(
                List.of(100L, 100L),
                takeRequests().stream().map(SentRequest::index).toList());
    }

    @Test
    void reportAboutEvictedDigestIsDroppedAndNextReportIsUsed() {
        reported(2, 100, 1);
        apply(WINDOW + 500);
        assertEquals(List.of(), takeRequests());
        reported(2, WINDOW + 600, 1);
        apply(WINDOW + 600);
        assertEquals(2, takeRequests().size());
    }

    @Test
    void nonMemberOrOutOfServiceNodeNeitherSendsNorComparesDigests() {
        apply(100);
        machineThread.advanceTime(SECOND);
        assertEquals(2, reports);
        reported(9, 100, 1);
        assertEquals(List.of(), takeRequests(), "a report of a non-member is ignored");
        Configuration before = state.configuration();
        state.configured(new Configuration(
                2,
                before.members().stream()
                        .filter(member -> member.storeId() != SELF)
                        .toList(),
                Configuration.Settings.DEFAULT));
        machineThread.advanceTime(SECOND);
        assertEquals(2, reports, "no member");
        state.configured(before);
        state.takeOutOfService("MACHINE planned");
        machineThread.advanceTime(SECOND);
        assertEquals(2, reports, "a machine that is being rebuilt");
        reported(2, 100, 1);
        assertEquals(List.of(), takeRequests());
    }

    @Test
    void responseOfNonMemberIsIgnored() {
        apply(100);
        reported(2, 100, 1);
        List<SentRequest> all = takeRequests();
        answer(all.get(0), 9, 1, 100, 5);
        answer(all.get(0), 0);
        assertEquals(List.of(), takeRequests());
    }

    @Test
    void searchPartnerHasLongestHistoryInLargestDifferingGroup() {
        members(5, 0);
        apply(100);
        reported(2, 100, 7);
        List<SentRequest> all = takeRequests();
        answer(all.get(0), 2, 50, 100, 7);
        answer(all.get(1), 3, 10, 100, 7);
        answer(all.get(2), 4, 1, 100, Long.MAX_VALUE);
        answer(all.get(3), 5, 1, 100, state.digest().at(100));
        assertEquals(3, takeSingleRequest().peer);
    }

    @Test
    void searchStopsWhenOwnStartingDigestIsEvicted() {
        apply(100);
        reported(2, 100, 1);
        List<SentRequest> all = takeRequests();
        apply(100 + WINDOW);
        all.forEach(question -> answer(question, question.peer, 1, 100, 1));
        assertEquals(List.of(), takeRequests());
    }

    @Test
    void silentPartnerEndsSearchAndItsLateResponsesAreIgnored() {
        apply(100);
        SentRequest silent = startSearch(100);
        machineThread.advanceTime(3 * SECOND);
        takeRequests();
        reported(2, 100, 1);
        List<SentRequest> again = takeRequests();
        assertEquals(2, again.size());
        answer(silent, 59);
        agreement.onResponse(new DigestReply(silent.call, 3, 100, 1, 100, 1));
        agreement.onResponse(new DigestReply(silent.call, 2, 100, 1, 100, 1));
        assertEquals(List.of(), takeRequests());
    }

    @Test
    void runningBisectionIsNotRestartedByInitialTimeout() {
        apply(100);
        reported(2, 100, 1);
        List<SentRequest> all = takeRequests();
        machineThread.advanceTime(SECOND / 2);
        answer(all.get(1), 100);
        answer(all.get(0), 0);
        takeSingleRequest();
        machineThread.advanceTime(SECOND * 3 / 4); // This exceeds the timeout of the initial round of requests.
        assertEquals(List.of(), takeRequests());
    }

    @Test
    void timeoutOfEarlierSearchDoesNotEndLaterSearch() {
        apply(100);
        reported(2, 100, 1);
        List<SentRequest> all = takeRequests();
        machineThread.advanceTime(SECOND / 2);
        answer(all.get(1), 100);
        answer(all.get(0), 0);
        answerAll(takeSingleRequest(), 59);
        agreement.onStateReplaced();
        machineThread.advanceTime(SECOND / 2);
        reported(2, 100, 1);
        List<SentRequest> again = takeRequests();
        machineThread.advanceTime(SECOND * 3 / 4); // This exceeds the timeout of the first search.
        answer(again.get(1), 100);
        answer(again.get(0), 0);
        takeSingleRequest();
    }

    @Test
    void duplicateOrLateResponseIsIgnored() {
        apply(100);
        SentRequest middle = startSearch(100);
        answer(middle, 59);
        SentRequest next = takeSingleRequest();
        answer(middle, 59);
        answer(new SentRequest(2, middle.call, 100), 59);
        answer(new SentRequest(2, middle.call, 0), 59);
        assertEquals(List.of(), takeRequests());
        answer(new SentRequest(3, middle.call, next.index), 100);
        assertEquals(List.of(), takeRequests(), "a response of another member is ignored");
        answerAll(next, 59);
        assertEquals(60, findings.get(0).index());
    }

    @Test
    void searchEndsWhenRebuiltPartnerHasNotCaughtUp() {
        apply(100);
        SentRequest middle = startSearch(100);
        answer(middle, 2, 0, middle.index - 1, 0);
        assertEquals(List.of(), takeRequests());
        reported(2, 100, 1);
        assertEquals(2, takeRequests().size(), "nothing new is begun");
    }

    @Test
    void oldestDigestKnownToBothIsRequestedBeforeBisecting() {
        apply(100);
        SentRequest middle = startSearch(100);
        answer(middle, 2, middle.index + 10, 100, 0);
        assertEquals(middle.index + 10, takeSingleRequest().index);
    }

    @Test
    void responseAboutLocallyEvictedDigestDoesNotNarrowSearch() {
        apply(WINDOW + 100);
        SentRequest oldest = startSearch(WINDOW + 100);
        assertEquals(101, oldest.index);
        apply(WINDOW + 150);
        answer(oldest, 100);
        assertEquals(151, takeSingleRequest().index);
    }

    /**
     * Responds as member 2 until the final request, which asks whether its state still differs, and returns that
     * request.
     */
    private SentRequest runUntilConfirmation(long matchesUpTo) {
        apply(100);
        SentRequest next = startSearch(100);
        while (next.call == 1) {
            answer(next, matchesUpTo);
            next = takeSingleRequest();
        }
        return next;
    }

    @Test
    void onlyPartnersResponseToFinalRequestConfirmsDivergence() {
        SentRequest last = runUntilConfirmation(59);
        assertEquals(100, last.index, "the newest that both have");
        answer(new SentRequest(2, 1, 100), 59);
        answer(new SentRequest(3, last.call, 100), 59);
        assertEquals(List.of(), findings);
        answer(last, 59);
        assertEquals(60, findings.get(0).index());
    }

    @Test
    void partnerThatEvictedTheDigestDoesNotConfirmDivergence() {
        SentRequest last = runUntilConfirmation(59);
        answer(last, 2, 170, 200, 0);
        assertEquals(List.of(), findings);
    }

    @Test
    void divergenceIsNotConfirmedIfOwnDigestIsEvicted() {
        SentRequest last = runUntilConfirmation(59);
        apply(WINDOW + 100);
        answer(last, 2, 1, 1_000_000, 5);
        assertEquals(List.of(), findings);
    }

    @Test
    void learnersDoNotCountTowardsMajority() {
        members(3, 2);
        apply(100);
        reported(2, 100, 1);
        List<SentRequest> all = takeRequests();
        for (int i : new int[] {0, 2, 3}) { // Member 3 does not respond.
            answer(all.get(i), all.get(i).peer, 1, 100, 1);
        }
        machineThread.advanceTime(2 * SECOND);
        answerAll(takeSingleRequest(), 0);
        assertEquals(0, findings.get(0).outlier());
        assertEquals(Set.of(2L, 4L, 5L), findings.get(0).others());
    }

    @Test
    void onlyVoterDoesNotBlameALearnerThatDiffersFromIt() {
        members(1, 1);
        apply(100);
        reported(2, 100, 1);
        answer(takeSingleRequest(), 2, 1, 100, 1);
        answerAll(takeSingleRequest(), 0);
        assertEquals(0, findings.get(0).outlier());
        assertEquals(Set.of(2L), findings.get(0).others());
    }

    @Test
    void majorityOfVotersIdentifiesOutlierWithoutLearners() {
        members(3, 2);
        apply(100);
        reported(2, 100, 1);
        List<SentRequest> all = takeRequests();
        answer(all.get(0), 2, 1, 100, 1);
        answer(all.get(1), 3, 1, 100, 1);
        machineThread.advanceTime(2 * SECOND); // The learners do not respond.
        answerAll(takeSingleRequest(), 0);
        assertEquals(SELF, findings.get(0).outlier());
        assertTrue(findings.get(0).exact());
    }
}
