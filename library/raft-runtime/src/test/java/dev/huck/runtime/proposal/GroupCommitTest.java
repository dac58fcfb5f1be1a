package dev.huck.runtime.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.testing.FakeReplicator;
import org.junit.jupiter.api.Test;

final class GroupCommitTest {
    private static final long MILLIS = 1_000_000L;

    private long now;
    private final FakeReplicator engine = new FakeReplicator(null);
    private final GroupCommit group = new GroupCommit(engine::state);

    private void commitAll() {
        engine.commitIndex = engine.lastIndex;
    }

    private void propose(int commands) {
        engine.lastIndex++;
        group.onProposed(commands, now);
    }

    private void commit(long millisLater, int waiting) {
        now += millisLater * MILLIS;
        commitAll();
        group.checkCommitted(waiting, now);
    }

    @Test
    void commandsArrivingWhileAnEntryIsInFlightWaitForItsCommit() {
        assertFalse(group.waitsForCommit(now, now));
        propose(1);
        assertTrue(group.waitsForCommit(now, now));
        commit(1, 1);
        assertFalse(group.waitsForCommit(now, now));
    }

    @Test
    void fullEntryHoldsHalfOfAHeavyLoadUntilTheLoadFalls() {
        assertEquals(128, group.fullEntryCommands());
        propose(300);
        propose(300);
        commit(1, 400);
        assertEquals(500, group.fullEntryCommands(), 32);
        for (int i = 0; i < 50; i++) {
            propose(1);
            commit(1, 0);
        }
        assertEquals(128, group.fullEntryCommands());
    }

    @Test
    void commandsWaitForACommitAtMostOneHeartbeatInterval() {
        propose(1);
        long heartbeat = Configuration.Settings.DEFAULT.heartbeatNanos();
        assertTrue(group.waitsForCommit(now, now + heartbeat - 1));
        assertFalse(group.waitsForCommit(now, now + heartbeat));
    }

    @Test
    void nextEntryWaitsForAnsweredClientsAsLongAsTheLastCommitTook() {
        propose(8);
        commit(3, 5);
        assertEquals(3 * MILLIS, group.remainingClientWaitNanos(5, now));
        assertEquals(0, group.remainingClientWaitNanos(5, now + 3 * MILLIS));
        assertEquals(3 * MILLIS, group.remainingClientWaitNanos(11, now));
        assertEquals(0, group.remainingClientWaitNanos(12, now), "seven of eight are back");
    }

    @Test
    void slowCommitDelaysNextEntryByAtMostATenthOfAHeartbeat() {
        propose(8);
        commit(3_000, 0);
        assertEquals(10 * MILLIS, group.remainingClientWaitNanos(1, now));
    }

    /** Returns for how many entries the node does not wait, after its clients have sent again with this delay. */
    private int entriesWithoutWait(int clients, long delayMillis) {
        propose(clients);
        commit(3, 0);
        now += delayMillis * MILLIS;
        for (int entries = 0; ; entries++) {
            propose(clients);
            commit(3, 0);
            if (group.remainingClientWaitNanos(1, now) > 0) {
                return entries;
            }
        }
    }

    @Test
    void onlyMemberStopsWaitingForAWhileIfManyClientsAreSlowerThanACommit() {
        engine.setMembers(1);
        assertEquals(0, entriesWithoutWait(50, 2));
        assertEquals(16, entriesWithoutWait(50, 4));
        assertEquals(0, entriesWithoutWait(8, 4));
    }

    @Test
    void leaderOfSeveralMembersKeepsWaitingForSlowClients() {
        engine.setMembers(1, 2, 3);
        assertEquals(0, entriesWithoutWait(50, 4));
    }

    @Test
    void singleClientNeverWaitsForOtherClients() {
        propose(1);
        commit(3, 0);
        assertEquals(0, group.remainingClientWaitNanos(1, now));
    }

    @Test
    void commandAfterAnIdlePeriodDoesNotWaitForOtherClients() {
        propose(8);
        commit(3, 0);
        now += 1_000 * MILLIS;
        group.checkCommitted(0, now);
        assertTrue(group.remainingClientWaitNanos(1, now) <= 0);
    }

    @Test
    void commandsWakeTheLoopDuringACommitOnlyWhenTheNextEntryIsFull() {
        assertEquals(0, group.commandsBeforeWakeup(0, 100, now), "an entry leaves at once");
        propose(8);
        assertEquals(99, group.commandsBeforeWakeup(0, 100, now));
        assertEquals(39, group.commandsBeforeWakeup(60, 100, now));
        long heartbeat = Configuration.Settings.DEFAULT.heartbeatNanos();
        assertEquals(0, group.commandsBeforeWakeup(0, 100, now + heartbeat), "something is wrong with that entry");
    }

    @Test
    void returningClientsWakeTheLoopOnlyWhenEnoughHaveSent() {
        propose(8);
        commit(3, 5);
        assertEquals(6, group.commandsBeforeWakeup(5, 100, now), "the twelfth");
        assertEquals(
                0, group.commandsBeforeWakeup(0, 100, now), "the first command must wake the loop to start the timer");
        assertEquals(0, group.commandsBeforeWakeup(5, 100, now + 3 * MILLIS));
    }
}
