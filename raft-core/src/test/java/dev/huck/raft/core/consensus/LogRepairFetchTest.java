package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.RaftMessage.FetchEntries;
import dev.huck.runtime.message.RaftMessage.FetchEntriesReply;
import dev.huck.runtime.message.RaftMessage.RecoveryQuery;
import dev.huck.runtime.message.RaftMessage.RecoveryQueryReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, message by message, how a node fetches its lost entries and how it serves the fetch requests of other nodes. */
class LogRepairFetchTest extends SingleNodeTestBase {
    /** Starts with a log of the terms 1, 1, 1, 1, 1, 3, 3 in which the given entries are damaged. */
    private void startWithout(Long... damaged) {
        store(1, 1, 1, 1, 3, 3);
        node.damage(damaged);
        node.start();
    }

    private void fetched(long from, LogPosition previous, LogPosition holds, LogEntry... entries) {
        receive(new FetchEntriesReply(from, 1, 3, previous, holds, List.of(entries)));
    }

    private FetchEntriesReply serve(LogPosition previous, LogPosition known) {
        receive(new FetchEntries(2, 1, 3, previous, known));
        return only(sent(FetchEntriesReply.class));
    }

    private static List<Long> indexes(FetchEntriesReply reply) {
        return reply.entries().stream().map(LogEntry::index).toList();
    }

    /** Restores the damaged entry 3, and returns the pending read of the salvaged entries after it. */
    private RaftEffect.ReadSalvagedTail pendingRead() {
        startWithout(3L);
        node.slowDisk = true;
        fetched(2, at(2, 1), at(4, 1), entry(3, 1));
        cluster.network.clear();
        return only(intercept(
                new RaftEvent.Persisted(node.unwritten.getLast().sequence()), RaftEffect.ReadSalvagedTail.class));
    }

    @Test
    void silentNodesAreAskedInTurnOncePerElectionTimeout() {
        startWithout(3L);
        assertEquals(List.of(new FetchEntries(1, 3, 3, at(2, 1), at(4, 1))), sent(FetchEntries.class));
        assertEquals(cluster.now + ELECTION_MIN, raft().deadline());
        tickAfter(ELECTION_MIN - 1);
        assertEquals(List.of(), sent(FetchEntries.class));
        tickAfter(1);
        assertEquals(2, only(sent(FetchEntries.class)).to());
    }

    @Test
    void nextNodeIsAskedAtOnceAfterAFirstRefusalButNotAfterARepeatedOne() {
        startWithout(3L);
        cluster.network.clear();
        fetched(3, at(2, 1), LogPosition.START);
        assertEquals(2, only(sent(FetchEntries.class)).to());
        fetched(3, at(2, 1), LogPosition.START);
        assertEquals(List.of(), sent(FetchEntries.class));
    }

    @Test
    void logCountsAsLostOnlyWhileAllOtherNodesHaveRefusedTheNextEntry() {
        startWithout(3L, 4L);
        fetched(3, at(2, 1), LogPosition.START);
        assertEquals(at(7, 3), queryReply().last());
        fetched(2, at(2, 1), LogPosition.START);
        assertEquals(at(2, 1), queryReply().last());
        assertTrue(queryReply().recovering());
        fetched(2, at(2, 1), LogPosition.START, entry(3, 1));
        assertEquals(at(7, 3), queryReply().last());
        assertFalse(queryReply().recovering());
    }

    private RecoveryQueryReply queryReply() {
        receive(new RecoveryQuery(2, 1, 3, 9));
        return only(sent(RecoveryQueryReply.class));
    }

    @Test
    void entriesFromALogWithoutTheKnownPositionAreTakenOnlyInsideOneTerm() {
        startWithout(3L, 4L);
        fetched(2, at(2, 1), LogPosition.START, entry(3, 1), entry(4, 2));
        assertEquals(at(3, 1), raft().last());
    }

    @Test
    void gapBetweenTwoTermsIsFilledOnlyFromALogWithTheKnownPositionAndOnlyUpToIt() {
        startWithout(5L, 7L);
        fetched(2, at(4, 1), LogPosition.START, entry(5, 3));
        assertEquals(at(4, 1), raft().last());
        fetched(2, at(4, 1), at(6, 3), entry(5, 1), entry(6, 3), entry(7, 4));
        assertEquals(at(6, 3), raft().last());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyALogWithTheKnownPositionProvesThatALostLeadersEntryIsTheOldOne(boolean holds) {
        startWithout(5L, 6L);
        append(3, at(4, 1), 0, entry(5, 2));
        tickAfter(ELECTION_MAX);
        fetched(2, at(5, 2), holds ? at(7, 3) : LogPosition.START, entry(6, 3));
        assertEquals(holds ? at(7, 3) : at(5, 2), raft().last());
    }

    @Test
    void eachRequestNamesTheFirstKnownPositionAfterItsGap() {
        startWithout(3L, 5L);
        fetched(2, at(2, 1), at(4, 1), entry(3, 1));
        assertEquals(
                List.of(at(4, 1), at(6, 3)),
                sent(FetchEntries.class).stream().map(FetchEntries::known).toList());
    }

    @Test
    void lostLastEntryIsFetchedAndEndsTheRepair() {
        startWithout(7L);
        fetched(2, at(6, 3), at(7, 3), entry(7, 3));
        assertEquals(at(7, 3), raft().last());
        assertFalse(raft().isRepairing());
    }

    @Test
    void onlyOneReadOfTheSalvagedTailIsPendingAndOnlyItsResultCounts() {
        RaftEffect.ReadSalvagedTail read = pendingRead();
        assertEquals(4, read.from());
        assertEquals(List.of(), intercept(new RaftEvent.Tick(), RaftEffect.ReadSalvagedTail.class));
        node.step(new RaftEvent.SalvagedTailRead(read.token() + 1, List.of(entry(4, 1))));
        assertEquals(at(3, 1), raft().last());
        node.step(new RaftEvent.SalvagedTailRead(read.token(), List.of(entry(4, 1))));
        assertEquals(at(4, 1), raft().last());
    }

    @Test
    void salvagedEntryThatHasBecomeUnreadableIsFetched() {
        long token = pendingRead().token();
        node.step(new RaftEvent.SalvagedTailRead(token, List.of()));
        FetchEntries request = only(sent(FetchEntries.class));
        assertEquals(at(3, 1), request.previous());
        assertEquals(at(6, 3), request.known());
    }

    @Test
    void readThatFailsAfterTheRepairHasEndedChangesNothing() {
        long token = pendingRead().token();
        append(4, at(3, 1), 0, entry(4, 4));
        node.write();
        node.step(new RaftEvent.SalvagedTailRead(token, List.of()));
        assertFalse(raft().isRepairing());
        assertEquals(at(4, 4), raft().last());
    }

    @Test
    void salvagedEntriesAreNotAppendedOnceThereIsALeader() {
        long token = pendingRead().token();
        append(3, at(3, 1), 0);
        node.step(new RaftEvent.SalvagedTailRead(token, List.of(entry(4, 1))));
        assertEquals(at(3, 1), raft().last());
    }

    /** A leader appends one entry during the read, and is then lost. */
    @ParameterizedTest
    @CsvSource({"4, 1", "3, 2"})
    void salvagedEntriesAreNotAppendedIfTheEndOfTheLogHasChangedDuringTheRead(long index, long term) {
        long token = pendingRead().token();
        append(3, at(index - 1, 1), 0, entry(index, term));
        tickAfter(ELECTION_MAX);
        node.step(new RaftEvent.SalvagedTailRead(token, List.of(entry(4, 1), entry(5, 1))));
        assertEquals(at(index, term), raft().last());
    }

    @Test
    void salvagedConfigurationEndsAsSoonAsALeaderContradictsAnEntryBeforeIt() {
        store(1, 1);
        node.disk.add(entry(voters(4, 1, 2, 3, 4), 1));
        node.damage(2L);
        node.start();
        assertEquals(4, raft().configuration().index());
        node.slowDisk = true;
        append(2, at(1, 1), 0, entry(2, 2));
        assertEquals(1, raft().configuration().index());
    }

    @Test
    void salvagedConfigurationThatHasBecomeUnreadableEndsWhenAnotherEntryTakesItsIndex() {
        store(1);
        node.disk.add(entry(voters(3, 1, 2, 3, 4), 1));
        store(3);
        node.damage(2L);
        node.salvagedEntries.clear();
        node.start();
        fetched(2, at(1, 1), at(3, 1), entry(2, 1));
        assertEquals(3, raft().configuration().index());
        append(3, at(2, 1), 0, entry(3, 2));
        assertTrue(raft().isRepairing());
        assertEquals(1, raft().configuration().index());
    }

    @Test
    void repairThatIsEndingDoesNotResumeWhenAnotherLeaderRestoresTheOldEntry() {
        startWithout(3L);
        node.slowDisk = true;
        append(3, at(2, 1), 0, entry(3, 2));
        append(4, at(2, 1), 0, entry(3, 1));
        tickAfter(ELECTION_MAX);
        RaftEvent written = new RaftEvent.Persisted(node.unwritten.getLast().sequence());
        assertEquals(List.of(), intercept(written, RaftEffect.ReadSalvagedTail.class));
    }

    @Test
    void intactLogServesTheEntriesAfterAPositionThatItContains() {
        store(1, 3);
        node.start();
        FetchEntriesReply reply = serve(at(2, 1), at(3, 3));
        assertEquals(List.of(3L), indexes(reply));
        assertEquals(at(3, 3), reply.holds());
        assertEquals(LogPosition.START, serve(at(2, 1), at(3, 2)).holds());
        assertEquals(List.of(), indexes(serve(at(2, 2), at(3, 3))));
        assertEquals(List.of(), indexes(serve(at(3, 3), at(4, 3))));
    }

    /** The serving node has lost entry 5, whose term it can't infer, and has salvaged the entries 6 and 7. */
    @ParameterizedTest
    @CsvSource({
        "6, 3, 7, 3, 1, true",
        "6, 3, 9, 3, 1, false",
        "5, 1, 6, 3, 2, true",
        "5, 1, 6, 2, 0, false",
        "6, 2, 6, 3, 0, true",
        "4, 1, 6, 3, 0, true"
    })
    void salvagedEntriesAreServedOnlyIfBothOldLogsHadThem(
            long previous, long previousTerm, long known, long knownTerm, int entries, boolean holds) {
        startWithout(5L);
        FetchEntriesReply reply = serve(at(previous, previousTerm), at(known, knownTerm));
        assertEquals(entries, reply.entries().size());
        assertEquals(holds ? at(known, knownTerm) : LogPosition.START, reply.holds());
    }

    @Test
    void salvagedPositionDoesNotVouchForEntriesThatALeaderHasWrittenSince() {
        startWithout(5L);
        assertEquals(at(6, 3), serve(at(3, 1), at(6, 3)).holds());
        append(3, at(4, 1), 0, entry(5, 2));
        FetchEntriesReply reply = serve(at(3, 1), at(6, 3));
        assertEquals(List.of(4L, 5L), indexes(reply));
        assertEquals(LogPosition.START, reply.holds());
    }

    private long pendingFetch(LogPosition previous) {
        RaftEvent request = new RaftEvent.MessageReceived(new FetchEntries(3, 1, 1, previous, at(3, 1)));
        return only(intercept(request, RaftEffect.ReadEntries.class)).token();
    }

    @Test
    void oneFetchIsServedAtATimeAndOnlyFromItsOwnRead() {
        store(1, 1);
        node.start();
        long token = pendingFetch(at(2, 1));
        receive(new FetchEntries(2, 1, 1, at(1, 1), at(3, 1)));
        node.step(new RaftEvent.EntriesRead(token + 1, List.of(entry(2, 1))));
        assertEquals(List.of(), sent(FetchEntriesReply.class));
        node.step(new RaftEvent.EntriesRead(token, List.of(entry(3, 1))));
        assertEquals(3, only(sent(FetchEntriesReply.class)).to());
    }

    @Test
    void entriesAreNotServedIfTheirPredecessorIsReplacedDuringTheRead() {
        store(1, 1);
        node.start();
        long token = pendingFetch(at(2, 1));
        append(2, at(1, 1), 0, entry(2, 2), entry(3, 2));
        node.step(new RaftEvent.EntriesRead(token, List.of(entry(3, 2))));
        assertEquals(List.of(), indexes(only(sent(FetchEntriesReply.class))));
    }
}
