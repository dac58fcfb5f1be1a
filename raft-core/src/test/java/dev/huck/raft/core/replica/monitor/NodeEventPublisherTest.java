package dev.huck.raft.core.replica.monitor;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeListener;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.TestTransport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the events and metrics that a node publishes. {@link StallWatchdogTest} covers stalls and silent peers. */
class NodeEventPublisherTest {
    private final ManualEventThread thread = new ManualEventThread();
    private final NodeMetrics metrics = new NodeMetrics();
    private final List<NodeEvent> heard = new ArrayList<>();

    @Test
    void eventsAreDeliveredInOrderOnTheirOwnThread() {
        NodeEventPublisher events = new NodeEventPublisher(name -> thread, () -> 7, heard::add, metrics);
        events.publish(new NodeEvent.SnapshotTaken(1));
        events.publish(new NodeEvent.SnapshotTaken(2));
        assertEquals(List.of(), heard);
        thread.run();
        assertEquals(List.of(new NodeEvent.SnapshotTaken(1), new NodeEvent.SnapshotTaken(2)), heard);
    }

    @Test
    void eventsBeyondTheQueueLimitAreDroppedAndCounted() {
        NodeEventPublisher events = new NodeEventPublisher(name -> thread, () -> 7, heard::add, metrics);
        for (int i = 0; i < NodeEventPublisher.MAX_QUEUED_EVENTS + 7; i++) {
            events.publish(new NodeEvent.SnapshotTaken(i));
        }
        assertEquals(7, metrics.get("events_dropped"));
        thread.run();
        assertEquals(NodeEventPublisher.MAX_QUEUED_EVENTS, heard.size());
        events.publish(new NodeEvent.RecoveryEnded());
        thread.run();
        assertEquals(new NodeEvent.RecoveryEnded(), heard.get(NodeEventPublisher.MAX_QUEUED_EVENTS));
    }

    @Test
    void listenerThatThrowsStillReceivesTheNextEvent() {
        NodeEventPublisher events = new NodeEventPublisher(
                name -> thread,
                () -> 7,
                event -> {
                    heard.add(event);
                    throw new IllegalStateException("a listener's own trouble");
                },
                metrics);
        events.publish(new NodeEvent.SnapshotTaken(1));
        events.publish(new NodeEvent.SnapshotTaken(2));
        thread.run();
        assertEquals(2, heard.size());
    }

    @Test
    void recentEventsAreKeptWithoutAListener() {
        NodeEventPublisher events =
                new NodeEventPublisher(name -> thread, () -> 1_700_000_000_000_000_007L, null, metrics);
        for (int i = 1; i <= 201; i++) {
            events.publish(new NodeEvent.SnapshotTaken(i));
        }
        List<PastEvent> past = events.past();
        assertEquals(200, past.size());
        Instant time = Instant.ofEpochSecond(1_700_000_000, 7);
        assertEquals(new PastEvent(2, time, new NodeEvent.SnapshotTaken(2)), past.get(0));
        assertEquals(new PastEvent(201, time, new NodeEvent.SnapshotTaken(201)), past.get(199));
    }

    @Test
    void nodeEndIsTheLastNotificationOfAListener() {
        List<String> told = new ArrayList<>();
        NodeEventPublisher events = new NodeEventPublisher(
                name -> thread,
                () -> 7,
                new NodeListener() {
                    @Override
                    public void happened(NodeEvent event) {
                        told.add(event.toString());
                    }

                    @Override
                    public void ended(Optional<HuckException> cause) {
                        told.add(cause.map(Throwable::getMessage).orElse("closed"));
                    }
                },
                metrics);
        events.publish(new NodeEvent.RecoveryEnded());
        events.end(new HuckException.StartFailed("ERR nobody there", null));
        thread.run();
        assertEquals(List.of("RecoveryEnded[]", "ERR nobody there"), told);
    }

    @Test
    void singleNodePublishesItsLeadershipAndItsSnapshot() throws Exception {
        BlockingQueue<NodeEvent> told = new LinkedBlockingQueue<>();
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        try (RaftNode node = world.open(Options.builder().listener(told::add))) {
            NodeEvent.RoleChanged led = null;
            while (led == null || led.role() != Role.LEADER) {
                NodeEvent event = assertNotNullEvent(told.poll(60, TimeUnit.SECONDS));
                led = event instanceof NodeEvent.RoleChanged changed ? changed : led;
            }
            assertEquals("127.0.0.1:1", led.leader().orElseThrow());
            assertTrue(node.leads(), "as greetings say it");
            try (Client client = node.client()) {
                client.send("inc").toCompletableFuture().get(60, TimeUnit.SECONDS);
            }
            // The reply is sent before the node publishes its applied index.
            await().atMost(Duration.ofSeconds(60))
                    .until(node::status, status -> status.appliedIndex() == status.lastIndex());
            long covered = node.snapshot().toCompletableFuture().get(60, TimeUnit.SECONDS);
            NodeEvent event;
            do { // Skip stall events, which an overloaded computer can cause.
                event = assertNotNullEvent(told.poll(60, TimeUnit.SECONDS));
            } while (event instanceof NodeEvent.StallBegan || event instanceof NodeEvent.StallEnded);
            assertEquals(
                    covered,
                    assertInstanceOf(NodeEvent.SnapshotTaken.class, event).index());
            Map<String, Long> figures = node.metrics();
            assertEquals(1, figures.get("commands_applied"));
            MemberReport report = node.report(node.address())
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS)
                    .orElseThrow();
            assertEquals(Role.LEADER, report.role());
            assertEquals(1, report.figures().get("snapshots_taken"));
            assertEquals(covered, report.figures().get("snapshot_index"));
            assertEquals(1, report.figures().get("commands"));
            assertEquals(1, figures.get("snapshots_taken"));
            assertTrue(figures.get("log_syncs") > 0);
            assertTrue(figures.get("commands_under_way_bytes") <= figures.get("commands_under_way_limit"));
            assertTrue(figures.get("apply_bytes") <= figures.get("apply_bytes_limit"));
        }
    }

    /** The observer of {@code host:1}, which is store 1 in a cluster with stores 2 and 3. */
    private final class ObservedNode {
        final PeerMessenger peers =
                new PeerMessenger(1, new DataDirectoryIncarnation(1, 1), "host:1", new TestTransport(), 1, metrics);
        final Configuration three = new Configuration(7, List.of(member(1), member(2), member(3)), Settings.DEFAULT);
        final EventLoopObserver observer = new EventLoopObserver(
                new NodeTestEnvironment(store -> store) {
                    @Override
                    public EventThread newThread(String name) {
                        return thread;
                    }
                },
                Options.builder().listener(heard::add).build(),
                1,
                peers,
                metrics);

        ObservedNode() {
            peers.setConfiguration(three);
        }

        private Member member(long id) {
            return new Member(id, "n" + id, "host:" + id, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT);
        }

        RaftStatusView view() {
            return new RaftStatusView(
                    Role.FOLLOWER,
                    4,
                    2,
                    at(9),
                    9,
                    LogPosition.START,
                    three,
                    0,
                    List.of(),
                    DataLossCause.NONE,
                    false,
                    false,
                    List.of(),
                    0);
        }

        void assertEvents(NodeEvent... events) {
            thread.run();
            assertEquals(List.of(events), heard);
        }
    }

    private static LogPosition at(long index) {
        return new LogPosition(index, 3);
    }

    @Test
    void roleChangeIsPublishedWithTermAndLeader() {
        ObservedNode node = new ObservedNode();
        node.observer.beforeEffect(new RaftEffect.RoleChanged(Role.CANDIDATE, 5, 0), node.view(), 9);
        node.observer.beforeEffect(new RaftEffect.RoleChanged(Role.FOLLOWER, 6, 2), node.view(), 9);
        node.assertEvents(
                new NodeEvent.RoleChanged(Role.CANDIDATE, 5, Optional.empty()),
                new NodeEvent.RoleChanged(Role.FOLLOWER, 6, Optional.of("host:2")));
        assertEquals(1, metrics.get("elections"));
    }

    @Test
    void configurationChangeIsPublishedWithItsMembers() {
        ObservedNode node = new ObservedNode();
        node.observer.beforeEffect(new RaftEffect.ConfigurationChanged(node.three), node.view(), 9);
        thread.run();
        NodeEvent.ConfigurationChanged changed = assertInstanceOf(NodeEvent.ConfigurationChanged.class, heard.get(0));
        assertEquals(7, changed.index());
        assertEquals(
                List.of("host:1", "host:2", "host:3"),
                changed.members().stream().map(MemberInfo::address).toList());
    }

    @Test
    void snapshotSentIsPublishedAfterTheLastChunk() {
        ObservedNode node = new ObservedNode();
        node.observer.onEventProcessed(new RaftEvent.SnapshotChunkRead(3, 1, at(8), 5, 0, new byte[3]), 1);
        node.assertEvents();
        node.observer.onEventProcessed(new RaftEvent.SnapshotChunkRead(3, 1, at(8), 5, 3, new byte[2]), 1);
        node.assertEvents(new NodeEvent.SnapshotSent("host:3", 8));
        assertEquals(1, metrics.get("snapshots_sent"));
        assertEquals(5, metrics.get("snapshot_bytes_sent"));
    }

    @Test
    void snapshotInstalledIsPublishedWhenStateMachineRestoreBegins() {
        ObservedNode node = new ObservedNode();
        node.observer.beforeEffect(new RaftEffect.StoreSnapshotChunk(at(8), 5, 0, new byte[5]), node.view(), 9);
        node.assertEvents();
        node.observer.beforeEffect(new RaftEffect.RestoreStateMachine(at(8)), node.view(), 9);
        node.assertEvents(new NodeEvent.SnapshotInstalled(8));
    }

    @Test
    void recoveryIsPublishedWithItsCauseAndItsEnd() {
        ObservedNode node = new ObservedNode();
        node.observer.started(DataLossCause.NONE, List.of());
        node.observer.started(DataLossCause.POWER, List.of());
        node.observer.onEventProcessed(new RaftEvent.Recovered(), 2);
        node.assertEvents(new NodeEvent.RecoveryBegan("power"), new NodeEvent.RecoveryEnded());
    }

    @Test
    void logSetAsideIsPublishedBeforeRecoveryBegins() {
        ObservedNode node = new ObservedNode();
        NodeEvent.LogSetAside aside = new NodeEvent.LogSetAside("log.bad", "entry 7 is damaged");
        node.observer.started(DataLossCause.CORRUPTION, List.of(aside));
        node.assertEvents(aside, new NodeEvent.RecoveryBegan("corruption"));
    }

    @Test
    void stateMachineFailureAndRebuildArePublished() {
        ObservedNode node = new ObservedNode();
        node.observer.machineFailed(12);
        node.observer.machineRebuilt(8);
        node.assertEvents(new NodeEvent.MachineFailed(12), new NodeEvent.MachineRebuilt(8));
        assertEquals(1, metrics.get("machine_failures"));
    }

    @Test
    void divergenceIsPublishedWithItsIndexAndTheDivergedNode() {
        ObservedNode node = new ObservedNode();
        Raft raft = new RaftStateLoader(
                        1,
                        new HardState(1, 0),
                        LogPosition.START,
                        Configuration.EMPTY,
                        0,
                        LogPosition.START,
                        ConsensusLimits.DEFAULT)
                .start(ConsensusLimits.DEFAULT, new SplittableRandom(1), 0);
        node.observer.diverged(new StateDivergence(17, true, 3, Set.of(3L)), raft);
        node.observer.diverged(new StateDivergence(18, false, 0, Set.of(2L)), raft);
        node.assertEvents(
                new NodeEvent.Diverged(17, true, Optional.of("host:3"), List.of("host:3")),
                new NodeEvent.Diverged(18, false, Optional.empty(), List.of("host:2")));
        assertEquals(2, metrics.get("divergences"));
    }

    @Test
    void lastContactIsTheTimeSinceTheLeaderWasHeard() {
        ObservedNode node = new ObservedNode();
        assertEquals(
                "never",
                NodeStatusReports.raftEngineStats(node.view(), node.observer.contactNanos(), 0)
                        .get("last_contact"));
        RaftMessage other = new RaftMessage.PreVoteReply(3, 1, 4, false, LogPosition.START);
        node.observer.onEventProcessed(new RaftEvent.MessageReceived(other), 2);
        assertEquals(-1, node.observer.contactNanos(), "not the leader");
        RaftMessage beat = new RaftMessage.Append(2, 1, 4, 1, 1, at(9), List.of(), 9);
        node.observer.onEventProcessed(new RaftEvent.MessageReceived(beat), 2);
        assertTrue(node.observer.contactNanos() >= 0);
        assertEquals(
                "1500ms",
                NodeStatusReports.raftEngineStats(node.view(), 1_500_900_000L, 0)
                        .get("last_contact"));
    }

    private static NodeEvent assertNotNullEvent(NodeEvent event) {
        assertNotNull(event);
        return event;
    }

    @Test
    void snapshotSentToANodeWhoseAddressIsNoLongerKnownIsStillPublished() {
        ObservedNode node = new ObservedNode();
        node.observer.onEventProcessed(new RaftEvent.SnapshotChunkRead(4, 1, at(8), 5, 0, new byte[5]), 1);
        node.assertEvents(new NodeEvent.SnapshotSent("?", 8));
    }
}
