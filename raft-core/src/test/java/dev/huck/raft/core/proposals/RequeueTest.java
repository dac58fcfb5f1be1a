package dev.huck.raft.core.proposals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.contract.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RequeueTest {
    private static final long TERM = 5;
    private static final long DEADLINE = 1000;

    private final Requeue requeue = new Requeue();

    RequeueTest() {
        requeue.begin(TERM, DEADLINE);
    }

    @Test
    void thoseThatWaitedGoFirstOnceAllAreBack() {
        Write newcomer = new Write(1, Request.LAST_RANK);
        Write second = new Write(2, 20);
        Write later = new Write(3, Request.LAST_RANK);
        Write first = new Write(4, 10);
        assertTrue(requeue.takes(newcomer));
        assertTrue(requeue.takes(second));
        assertFalse(requeue.isDue(TERM, 0), "the machine has not said which have waited");
        requeue.released(TERM, List.of(10L, 20L));
        assertTrue(requeue.takes(later));
        assertFalse(requeue.isDue(TERM, 0), "one is missing");
        assertTrue(requeue.takes(first));
        assertTrue(requeue.isDue(TERM, 0));
        assertEquals(List.of(first, second, newcomer, later), requeue.end());
        assertFalse(requeue.takes(newcomer));
    }

    @Test
    void nothingIsHeldIfNoneHasWaited() {
        requeue.released(TERM, List.of());
        assertTrue(requeue.isDue(TERM, 0));
    }

    @Test
    void thoseOfAnEarlierTermAreAwaitedToo() {
        requeue.released(TERM - 1, List.of(10L));
        requeue.released(TERM, List.of());
        assertFalse(requeue.isDue(TERM, 0));
    }

    @Test
    void anEarlierTermDoesNotTellOfAll() {
        requeue.released(TERM - 1, List.of());
        assertFalse(requeue.isDue(TERM, 0));
    }

    @Test
    void clientsOfADeadNodeAreAwaitedUntilTheDeadline() {
        requeue.released(TERM, List.of(10L));
        assertFalse(requeue.isDue(TERM, DEADLINE - 1));
        assertTrue(requeue.isDue(TERM, DEADLINE));
    }

    @Test
    void nodeThatNoLongerLeadsHoldsNothing() {
        assertTrue(requeue.isDue(0, 0));
    }

    @Test
    void otherWritesPassUnlessTheirConnectionHasOneHeld() {
        requeue.takes(new Write(1, 10));
        assertFalse(requeue.takes(new Write(2, Request.NO_RANK)));
        assertFalse(requeue.isOvertakenBy(new Write(2, Request.NO_RANK)));
        assertTrue(requeue.isOvertakenBy(new Write(1, Request.NO_RANK)));
    }

    private record Write(long connection, long rank) implements Request {
        @Override
        public boolean isWrite() {
            return true;
        }

        @Override
        public Command command() {
            return Command.of("pop");
        }

        @Override
        public Consistency consistency() {
            return null;
        }

        @Override
        public long minIndex() {
            return 0;
        }

        @Override
        public long cost() {
            return 0;
        }

        @Override
        public long term() {
            return 0;
        }

        @Override
        public boolean isForwarded() {
            return false;
        }

        @Override
        public Command takeOutgoing() {
            return null;
        }
    }
}
