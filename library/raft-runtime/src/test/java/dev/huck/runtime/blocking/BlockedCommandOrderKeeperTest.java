package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.testing.FakeWriteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockedCommandOrderKeeperTest {
    private static final long TERM = 5;
    private static final long DEADLINE = 1000;

    private final BlockedCommandOrderKeeper reorderer = new BlockedCommandOrderKeeper();

    BlockedCommandOrderKeeperTest() {
        reorderer.begin(TERM, DEADLINE);
    }

    @Test
    void previouslyBlockedCommandsGoFirstOnceAllAreResent() {
        FakeWriteRequest newcomer = new FakeWriteRequest(1, ClientRequest.LAST_RANK);
        FakeWriteRequest second = new FakeWriteRequest(2, 20);
        FakeWriteRequest later = new FakeWriteRequest(3, ClientRequest.LAST_RANK);
        FakeWriteRequest first = new FakeWriteRequest(4, 10);
        assertTrue(reorderer.tryHold(newcomer));
        assertTrue(reorderer.tryHold(second));
        assertFalse(reorderer.isDue(TERM, 0), "the machine has not said which have waited");
        reorderer.onCancelled(TERM, List.of(10L, 20L));
        assertTrue(reorderer.tryHold(later));
        assertFalse(reorderer.isDue(TERM, 0), "one is missing");
        assertTrue(reorderer.tryHold(first));
        assertTrue(reorderer.isDue(TERM, 0));
        assertEquals(List.of(first, second, newcomer, later), reorderer.releaseInOrder());
        assertFalse(reorderer.tryHold(newcomer));
    }

    @Test
    void nothingIsHeldIfNoCommandWasBlocked() {
        reorderer.onCancelled(TERM, List.of());
        assertTrue(reorderer.isDue(TERM, 0));
    }

    @Test
    void commandsCancelledInAnEarlierTermAreAwaitedToo() {
        reorderer.onCancelled(TERM - 1, List.of(10L));
        reorderer.onCancelled(TERM, List.of());
        assertFalse(reorderer.isDue(TERM, 0));
    }

    @Test
    void reportForAnEarlierTermDoesNotEndTheHold() {
        reorderer.onCancelled(TERM - 1, List.of());
        assertFalse(reorderer.isDue(TERM, 0));
    }

    @Test
    void commandsOfADeadNodeAreAwaitedUntilTheDeadline() {
        reorderer.onCancelled(TERM, List.of(10L));
        assertFalse(reorderer.isDue(TERM, DEADLINE - 1));
        assertTrue(reorderer.isDue(TERM, DEADLINE));
    }

    @Test
    void nodeThatLostLeadershipReleasesHeldCommands() {
        assertTrue(reorderer.isDue(0, 0));
    }

    @Test
    void nonBlockingWritesPassUnlessTheirConnectionHasAHeldCommand() {
        reorderer.tryHold(new FakeWriteRequest(1, 10));
        assertFalse(reorderer.tryHold(new FakeWriteRequest(2, ClientRequest.NO_RANK)));
        assertFalse(reorderer.wouldBeOvertakenBy(new FakeWriteRequest(2, ClientRequest.NO_RANK)));
        assertTrue(reorderer.wouldBeOvertakenBy(new FakeWriteRequest(1, ClientRequest.NO_RANK)));
    }
}
