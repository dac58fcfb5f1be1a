package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.LogPosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the arithmetic of a peer's flow-control window, reply timeout and progress. */
class PeerProgressTest {
    private final PeerProgress peer = new PeerProgress(2, 1, 11, 1000);

    @ParameterizedTest
    @CsvSource({"9, 1001, false", "10, 1600, true", "10, 1601, false"})
    void newPeerHasCaughtUpIfItGetsTheLeadersLogOfThatMomentInTime(long match, long now, boolean caughtUp) {
        assertEquals(10, peer.lastIndexAtStart);
        peer.matched(match, now);
        peer.catchUp(20, now, 600);
        assertEquals(caughtUp, peer.caughtUp);
    }

    @Test
    void probeNeverBeginsAtOrBeforeTheMatchIndex() {
        peer.matched(15, 1000);
        assertEquals(16, peer.next);
        peer.probe(2, 3);
        assertEquals(16, peer.next);
    }

    @Test
    void timeoutHalvesTheWindowAndEachAcknowledgedMessageWidensItAgain() {
        peer.sent(11, 1000, 1000);
        peer.backOff(300, 100);
        assertEquals(500, peer.window);
        peer.matched(11, 1001);
        assertEquals(1500, peer.window);
        peer.backOff(300, 100);
        assertEquals(100, peer.window);
    }

    @Test
    void unlimitedWindowDoesNotOverflow() {
        peer.sent(11, 1000, 1000);
        peer.matched(11, 1001);
        assertEquals(Long.MAX_VALUE, peer.window);
    }

    @Test
    void replyTimeoutIsThreeTimesTheWaitForTheOldestMessage() {
        peer.matched(10, 1500);
        assertEquals(0, peer.replyTimeout, "no message was in flight");
        peer.sent(11, 100, 2000);
        peer.sent(12, 100, 2050);
        peer.matched(10, 2080);
        peer.matched(11, 2100);
        assertEquals(300, peer.replyTimeout);
        peer.backOff(100, 1);
        assertEquals(600, peer.replyTimeout);
    }

    @Test
    void snapshotTransferAdvancesOnlyBeyondItsFurthestOffset() {
        peer.sendSnapshot(2, 1, 2000);
        peer.snapshotWanted(100, 3000);
        peer.snapshotWanted(0, 4000);
        peer.snapshotWanted(100, 5000);
        assertEquals(3000, peer.advancedAt);
    }

    @Test
    void newTransferAndNewerSnapshotBeginAtOffsetZero() {
        peer.matched(10, 1000);
        peer.sendSnapshot(2, 1, 2000);
        peer.snapshotWanted(100, 3000);
        peer.adoptSnapshot(new LogPosition(50, 1));
        assertEquals(0, peer.snapshotOffset);
        assertEquals(50, peer.needsAfter());
        peer.snapshotWanted(100, 4000);
        peer.sendSnapshot(3, 1, 5000);
        assertEquals(0, peer.snapshotOffset);
        assertEquals(10, peer.needsAfter(), "the snapshot is not known yet");
    }
}
