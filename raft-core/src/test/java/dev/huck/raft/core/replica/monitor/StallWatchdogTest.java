package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.raft.core.testing.RecordedLog;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A stall is reported once, and a flapping peer does not flood the log. */
class StallWatchdogTest {
    private static final long MILLIS = 1_000_000L;
    private static final long LIMIT = Configuration.Settings.DEFAULT.electionMaxNanos();

    private final ManualEventThread thread = new ManualEventThread();
    private final List<NodeEvent> events = new ArrayList<>();
    private final StallWatchdog watchdog =
            new StallWatchdog(new NodeEventPublisher(name -> thread, () -> 7, events::add, new NodeMetrics()));

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    private long now = 1_000 * MILLIS;

    /** Returns the consensus core of store 1 in a cluster with the given number of voters. */
    private Raft core(int voters) {
        return core(voters, null);
    }

    private Raft core(int voters, @Nullable SalvagedTail remnant) {
        RaftStateLoader initial = new RaftStateLoader(
                1,
                new HardState(1, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                ConsensusLimits.DEFAULT);
        if (remnant != null) {
            initial.setSalvagedTail(remnant);
        }
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= voters; id++) {
            members.add(new Member(
                    id, "n" + id, "host:" + id, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT));
        }
        initial.load(new LogEntry(
                1, 1, LogEntryCodec.configuration(0, new Configuration(1, members, Configuration.Settings.DEFAULT))));
        return initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), now);
    }

    private void pass(Raft raft, long nanos, boolean leads) {
        now += nanos;
        raft.step(now, new RaftEvent.Tick());
        raft.effects();
        watchdog.check(raft, leads, now);
        thread.run();
    }

    @Test
    void pauseOfTheProcessIsNotBlamedOnTheDisk() {
        Raft raft = core(1);
        raft.effects();
        raft.step(now, new RaftEvent.Persisted(Long.MAX_VALUE));
        raft.effects();
        pass(raft, MILLIS, false);
        pass(raft, 10 * LIMIT, false);
        pass(raft, LIMIT, false);
        assertEquals(List.of(), events);
        pass(raft, MILLIS, false);
        assertEquals(List.of(new NodeEvent.StallBegan("disk")), events);
    }

    @Test
    void hungDiskIsReportedOnceAndSoIsItsRecovery() {
        Raft raft = core(1);
        raft.effects();
        // The vote is persisted; the write of the first entry never completes.
        raft.step(now, new RaftEvent.Persisted(Long.MAX_VALUE));
        raft.effects();
        pass(raft, LIMIT, false);
        assertEquals(List.of(), events, "not before the longest election timeout");
        for (int i = 0; i < 100; i++) {
            pass(raft, 100 * MILLIS, false);
        }
        assertEquals(List.of(new NodeEvent.StallBegan("disk")), events);
        assertEquals(1, log.count("the disk has made no progress"));
        raft.step(now, new RaftEvent.Persisted(Long.MAX_VALUE));
        raft.step(now, new RaftEvent.Synced(Long.MAX_VALUE));
        watchdog.check(raft, false, now);
        thread.run();
        assertEquals(new NodeEvent.StallEnded("disk", LIMIT + 10_000 * MILLIS), events.get(1));
        assertEquals(1, log.count("the disk works again after about"));
    }

    @Test
    void hungStateMachineIsReportedOnceAndSoIsItsRecovery() {
        Raft raft = core(1);
        long applies = 0;
        for (int i = 0; i < 10 && applies == 0; i++) {
            for (RaftEffect effect : raft.effects()) {
                if (effect instanceof RaftEffect.Persist persist) {
                    raft.step(now, new RaftEvent.Synced(persist.sequence()));
                    raft.step(now, new RaftEvent.Persisted(persist.sequence()));
                } else if (effect instanceof RaftEffect.Apply apply) {
                    applies = apply.entries().get(apply.entries().size() - 1).index();
                }
            }
        }
        assertTrue(applies > 0);
        for (int i = 0; i < 100; i++) {
            pass(raft, 100 * MILLIS, true);
        }
        assertEquals(List.of(new NodeEvent.StallBegan("machine")), events);
        assertEquals(1, log.count("the machine has made no progress"));
        raft.step(now, new RaftEvent.Applied(applies));
        watchdog.check(raft, true, now);
        thread.run();
        assertEquals(new NodeEvent.StallEnded("machine", 10_000 * MILLIS), events.get(1));
    }

    @Test
    void missingDamagedEntriesAreLoggedOnceAMinute() {
        Raft raft = core(3, new SalvagedTail(new LogPosition(1, 1), new LogPosition(5, 1)));
        for (int i = 0; i < 1_000; i++) {
            pass(raft, 100 * MILLIS, false);
        }
        assertEquals(2, log.count("damaged entries from 2 on are still missing"));
    }

    @Test
    void peerThatIsDownForAnHourIsLoggedOnce() {
        Raft raft = core(3);
        for (int i = 0; i < 36_000; i++) {
            watchdog.onMessage(2, now);
            pass(raft, 100 * MILLIS, true);
        }
        assertEquals(List.of(new NodeEvent.PeerSilent("host:3")), events);
        assertEquals(1, log.count("no message from n3 at host:3"));
        watchdog.onMessage(3, now);
        pass(raft, 0, true);
        assertEquals(new NodeEvent.PeerBack("host:3"), events.get(1));
        assertEquals(1, log.count("responds again"));
    }

    @Test
    void flappingPeerIsLoggedAtMostOnceAMinute() {
        Raft raft = core(2);
        for (int second = 0; second < 3_600; second++) {
            if (second % 3 == 0) {
                watchdog.onMessage(2, now);
            }
            pass(raft, 1_000 * MILLIS, true);
        }
        assertTrue(events.size() > 1_000, () -> "programs hear of each: " + events.size());
        assertTrue(log.count("no message from") <= 60, () -> log.count("no message from") + " lines");
        assertTrue(log.count("no message from") >= 50, () -> log.count("no message from") + " lines");
        assertTrue(log.count("responds again") <= 60, () -> log.count("responds again") + " lines");
    }

    @Test
    void newLeaderGivesPeersTimeToRespondBeforeReportingThem() {
        Raft raft = core(3);
        pass(raft, MILLIS, true);
        pass(raft, 100 * LIMIT, false);
        pass(raft, MILLIS, true);
        assertEquals(
                List.of(),
                events.stream().filter(NodeEvent.PeerSilent.class::isInstance).toList());
    }
}
