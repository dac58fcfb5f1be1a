package dev.huck.raft.core.proposals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.InitialState;
import dev.huck.raft.core.consensus.Raft;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class GroupCommitTest {
    private static final long MILLIS = 1_000_000L;
    private static final Member SELF = new Member(1, "n1", "127.0.0.1:1", Member.Part.VOTER, Member.Versions.CURRENT);

    private long now;
    private final Raft raft = new InitialState(
                    1,
                    new HardState(1, 0),
                    LogPosition.START,
                    new Configuration(0, List.of(SELF), Configuration.Settings.DEFAULT),
                    0,
                    LogPosition.START,
                    Limits.DEFAULT)
            .start(Limits.DEFAULT, new SplittableRandom(1), now);
    private final GroupCommit group = new GroupCommit(raft);

    GroupCommitTest() {
        now = raft.deadline();
        raft.step(now, new Event.Tick());
        write();
        write();
        assertEquals(Role.LEADER, raft.role());
        assertEquals(raft.last().index(), raft.commitIndex());
    }

    /** Completes all disk writes that the consensus core has requested. */
    private void write() {
        for (Effect effect : raft.effects()) {
            if (effect instanceof Effect.Persist persist) {
                raft.step(now, new Event.Persisted(persist.sequence()));
            }
        }
    }

    private void propose(int commands) {
        raft.step(now, new Event.Propose(1, List.of(Command.of("x")), 0, 0));
        group.leave(commands, now);
    }

    private void commit(long millisLater, int waiting) {
        now += millisLater * MILLIS;
        write();
        group.look(waiting, now);
    }

    @Test
    void whatComesWhileAnEntryIsUnderWayWaitsForIt() {
        assertFalse(group.waitsForCommit(now, now));
        propose(1);
        assertTrue(group.waitsForCommit(now, now));
        commit(1, 1);
        assertFalse(group.waitsForCommit(now, now));
    }

    @Test
    void nothingWaitsForAnEntryLongerThanAHeartbeat() {
        propose(1);
        long heartbeat = Configuration.Settings.DEFAULT.heartbeatNanos();
        assertTrue(group.waitsForCommit(now, now + heartbeat - 1));
        assertFalse(group.waitsForCommit(now, now + heartbeat));
    }

    @Test
    void theNextEntryWaitsAsLongAsTheLastOneTookForTheClientsThatAreAnswered() {
        propose(8);
        commit(3, 5);
        assertEquals(3 * MILLIS, group.waitsForClients(5, now));
        assertEquals(0, group.waitsForClients(5, now + 3 * MILLIS));
        assertEquals(3 * MILLIS, group.waitsForClients(11, now));
        assertEquals(0, group.waitsForClients(12, now), "seven of eight are back");
    }

    @Test
    void anEntryThatWasHeldUpDoesNotHoldUpTheNext() {
        propose(8);
        commit(3_000, 0);
        assertEquals(10 * MILLIS, group.waitsForClients(1, now));
    }

    @Test
    void whoIsAloneWaitsForNobody() {
        propose(1);
        commit(3, 0);
        assertEquals(0, group.waitsForClients(1, now));
    }

    @Test
    void whoeverComesAfterAPauseWaitsForNobody() {
        propose(8);
        commit(3, 0);
        now += 1_000 * MILLIS;
        group.look(0, now);
        assertTrue(group.waitsForClients(1, now) <= 0);
    }

    @Test
    void whoComesWhileAnEntryIsUnderWayMattersOnceTheNextIsFull() {
        assertEquals(0, group.patience(0, 100, now), "an entry leaves at once");
        propose(8);
        assertEquals(99, group.patience(0, 100, now));
        assertEquals(39, group.patience(60, 100, now));
        long heartbeat = Configuration.Settings.DEFAULT.heartbeatNanos();
        assertEquals(0, group.patience(0, 100, now + heartbeat), "something is wrong with that entry");
    }

    @Test
    void whoComesBackMattersOnceEnoughAreBack() {
        propose(8);
        commit(3, 5);
        assertEquals(6, group.patience(5, 100, now), "the twelfth");
        assertEquals(0, group.patience(0, 100, now), "the first command must wake the loop to start the timer");
        assertEquals(0, group.patience(5, 100, now + 3 * MILLIS));
    }
}
