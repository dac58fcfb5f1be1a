package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when committed entries reach the state machine, and when snapshots are taken and the log is compacted. */
class ApplySchedulerTest {
    private static final long MIB = 1 << 20;

    private static int snapshotRequests(ScriptedPeers peers) {
        return peers.node.effectsOfType(RaftEffect.TakeSnapshot.class).size();
    }

    /** Returns a leader that counts applied bytes from 0, and takes a snapshot after more than 200 of them. */
    private static ScriptedPeers withSnapshotsAfter200Bytes() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.node.step(new RaftEvent.SnapshotSaved(peers.raft.last()));
        peers.node.step(new RaftEvent.SnapshotIntervalChanged(200));
        return peers;
    }

    /** Returns a leader that caches no entries, and has asked its log store for the committed entry 3. */
    private static ScriptedPeers readingEntry3() {
        ScriptedPeers peers = ScriptedPeers.withLimits(MIB, 0, MIB, MIB);
        peers.node.slowReads = true;
        peers.commit(100);
        return peers;
    }

    private static long readToken(ScriptedPeers peers, int read) {
        return peers.node.effectsOfType(RaftEffect.ReadEntries.class).get(read).token();
    }

    @Test
    void stateMachineGetsNoMoreEntriesWhileItsWindowIsFull() {
        ScriptedPeers peers = ScriptedPeers.withLimits(MIB, MIB, 300, MIB);
        peers.node.stuckMachine = true;
        peers.commit(100);
        peers.commit(200);
        peers.commit(400);
        assertEquals(300, peers.raft.applyBytes());
        peers.node.step(new RaftEvent.Applied(3));
        assertEquals(600, peers.raft.applyBytes());
        peers.node.step(new RaftEvent.Applied(5));
        assertEquals(0, peers.raft.applyBytes());
    }

    @Test
    void stallIsMeasuredFromTheLastProgressOrTheEndOfIdling() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.node.stuckMachine = true;
        peers.pass(50);
        assertEquals(0, peers.raft.machineStalledNanos());
        peers.commit(100);
        peers.pass(10);
        peers.commit(100);
        peers.node.step(new RaftEvent.Applied(2));
        assertEquals(10, peers.raft.machineStalledNanos(), "neither more entries nor an old report are progress");
        peers.node.step(new RaftEvent.Applied(3));
        peers.pass(5);
        assertEquals(5, peers.raft.machineStalledNanos());
    }

    @Test
    void rebuiltStateMachineGetsTheEntriesAfterItsSnapshotAgain() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.commit(100);
        peers.node.stuckMachine = true;
        peers.commit(200);
        peers.pass(10);
        peers.node.step(new RaftEvent.StateMachineRebuilt(2, 0));
        assertEquals(2, peers.raft.appliedIndex());
        assertEquals(300, peers.raft.applyBytes());
        assertEquals(0, peers.raft.machineStalledNanos());
        peers.node.step(new RaftEvent.Applied(4));
        assertEquals(0, peers.raft.applyBytes());
    }

    @Test
    void readThatLacksTheNextEntryIsRepeated() {
        ScriptedPeers peers = readingEntry3();
        peers.node.step(new RaftEvent.EntriesRead(readToken(peers, 0), List.of()));
        peers.node.step(new RaftEvent.EntriesRead(readToken(peers, 1), peers.node.disk.subList(1, 3)));
        assertEquals(2, peers.raft.appliedIndex());
        peers.node.step(new RaftEvent.EntriesRead(readToken(peers, 2), peers.node.disk.subList(2, 3)));
        assertEquals(3, peers.raft.appliedIndex());
    }

    @Test
    void readFromBeforeARebuildIsIgnored() {
        ScriptedPeers peers = readingEntry3();
        peers.node.step(new RaftEvent.StateMachineRebuilt(2, 0));
        peers.node.step(new RaftEvent.EntriesRead(readToken(peers, 0), peers.node.disk.subList(2, 3)));
        assertEquals(2, peers.raft.appliedIndex());
    }

    @Test
    void oneSnapshotIsRequestedWhenTheAppliedBytesExceedTheInterval() {
        ScriptedPeers peers = withSnapshotsAfter200Bytes();
        peers.commit(200);
        assertEquals(0, snapshotRequests(peers));
        peers.commit(100);
        assertEquals(1, snapshotRequests(peers));
        peers.commit(300);
        assertEquals(1, snapshotRequests(peers), "the first is not saved yet");
    }

    @Test
    void abandonedSnapshotIsCountedAndTriedAgainAfterAnotherInterval() {
        ScriptedPeers peers = withSnapshotsAfter200Bytes();
        peers.commit(201);
        peers.node.step(new RaftEvent.SnapshotAbandoned());
        assertEquals(1, peers.raft.applyScheduler.abandonedSnapshots());
        assertEquals(1, snapshotRequests(peers));
        peers.commit(201);
        assertEquals(2, snapshotRequests(peers));
    }

    @Test
    void snapshotAtTheSameIndexDoesNotReplaceTheFallback() {
        ScriptedPeers peers = withSnapshotsAfter200Bytes();
        peers.acknowledge(3, peers.commit(100));
        peers.node.step(new RaftEvent.SnapshotSaved(peers.raft.last()));
        peers.node.step(new RaftEvent.SnapshotSaved(peers.raft.last()));
        peers.node.step(new RaftEvent.CompactionRequested(true));
        assertEquals(2, peers.raft.base().index());
    }

    @Test
    void requestedCompactionLeavesTheLogOfASuspectStateMachineAlone() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.node.step(new RaftEvent.StateMachineSuspect());
        peers.compact();
        assertEquals(LogPosition.START, peers.raft.base());
    }

    /** Each entry is as large as the short interval, and eight intervals are kept for a peer that lags. */
    @ParameterizedTest
    @CsvSource({"1, 6", "2, 3"})
    void longSnapshotIntervalIsForgottenOnceAllPeersLagByAtMostTheShortOne(int lag, long base) {
        int interval = 64 << 10;
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.node.step(new RaftEvent.SnapshotIntervalChanged(interval));
        peers.acknowledge(3, peers.commit(interval));
        for (int i = 0; i < lag; i++) {
            peers.commit(interval);
        }
        peers.node.step(new RaftEvent.SnapshotSaved(peers.raft.last()));
        while (peers.raft.last().index() < 14) {
            peers.commit(interval);
        }
        peers.compact();
        assertEquals(base, peers.raft.base().index());
    }
}
