package dev.huck.raft.core.watch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.MemberReport;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.NodeListener;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.PastEvent;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Configuration.Settings;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.InitialState;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.Divergence;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.NodeWorld;
import dev.huck.raft.core.testing.StepStage;
import dev.huck.raft.core.testing.TestTransport;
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

/** Tests the events and metrics that a node publishes. {@link WatchdogTest} covers stalls and silent peers. */
class EventsTest {
    private final StepStage stage = new StepStage();
    private final Metrics metrics = new Metrics();
    private final List<NodeEvent> heard = new ArrayList<>();

    @Test
    void eventsArriveInOrderOnTheirOwnStage() {
        Events events = new Events(name -> stage, () -> 7, heard::add, metrics);
        events.tell(new NodeEvent.SnapshotTaken(1));
        events.tell(new NodeEvent.SnapshotTaken(2));
        assertEquals(List.of(), heard);
        stage.run();
        assertEquals(List.of(new NodeEvent.SnapshotTaken(1), new NodeEvent.SnapshotTaken(2)), heard);
    }

    @Test
    void listenerThatDoesNotKeepUpMissesWhatDoesNotFitAndThatIsCounted() {
        Events events = new Events(name -> stage, () -> 7, heard::add, metrics);
        for (int i = 0; i < Events.MOST_WAITING + 7; i++) {
            events.tell(new NodeEvent.SnapshotTaken(i));
        }
        assertEquals(7, metrics.get("events_dropped"));
        stage.run();
        assertEquals(Events.MOST_WAITING, heard.size());
        events.tell(new NodeEvent.RecoveryEnded());
        stage.run();
        assertEquals(new NodeEvent.RecoveryEnded(), heard.get(Events.MOST_WAITING));
    }

    @Test
    void listenerThatThrowsIsToldTheNextAllTheSame() {
        Events events = new Events(
                name -> stage,
                () -> 7,
                event -> {
                    heard.add(event);
                    throw new IllegalStateException("a listener's own trouble");
                },
                metrics);
        events.tell(new NodeEvent.SnapshotTaken(1));
        events.tell(new NodeEvent.SnapshotTaken(2));
        stage.run();
        assertEquals(2, heard.size());
    }

    @Test
    void theNewestAreKeptWithoutAListener() {
        Events events = new Events(name -> stage, () -> 1_700_000_000_000_000_007L, null, metrics);
        for (int i = 1; i <= 201; i++) {
            events.tell(new NodeEvent.SnapshotTaken(i));
        }
        List<PastEvent> past = events.past();
        assertEquals(200, past.size());
        Instant time = Instant.ofEpochSecond(1_700_000_000, 7);
        assertEquals(new PastEvent(2, time, new NodeEvent.SnapshotTaken(2)), past.get(0));
        assertEquals(new PastEvent(201, time, new NodeEvent.SnapshotTaken(201)), past.get(199));
    }

    @Test
    void theEndIsTheLastThatAListenerIsTold() {
        List<String> told = new ArrayList<>();
        Events events = new Events(
                name -> stage,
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
        events.tell(new NodeEvent.RecoveryEnded());
        events.end(new HuckException.StartFailed("ERR nobody there", null));
        stage.run();
        assertEquals(List.of("RecoveryEnded[]", "ERR nobody there"), told);
    }

    @Test
    void aSoleNodeTellsThatItLeadsAndThatItTookASnapshot() throws Exception {
        BlockingQueue<NodeEvent> told = new LinkedBlockingQueue<>();
        NodeWorld world = new NodeWorld(store -> store);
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
    private final class Told {
        final Peers peers = new Peers(1, new Incarnation(1, 1), "host:1", new TestTransport(), 1, metrics);
        final Configuration three = new Configuration(7, List.of(member(1), member(2), member(3)), Settings.DEFAULT);
        final Observer observer = new Observer(
                new NodeWorld(store -> store) {
                    @Override
                    public Stage stage(String name) {
                        return stage;
                    }
                },
                Options.builder().listener(heard::add).build(),
                1,
                peers,
                metrics);

        Told() {
            peers.configuration(three);
        }

        private Member member(long id) {
            return new Member(id, "n" + id, "host:" + id, Member.Part.VOTER, Member.Versions.CURRENT);
        }

        View view() {
            return new View(
                    Role.FOLLOWER,
                    4,
                    2,
                    at(9),
                    9,
                    LogPosition.START,
                    three,
                    0,
                    List.of(),
                    Loss.NONE,
                    false,
                    false,
                    List.of(),
                    0);
        }

        void isTold(NodeEvent... events) {
            stage.run();
            assertEquals(List.of(events), heard);
        }
    }

    private static LogPosition at(long index) {
        return new LogPosition(index, 3);
    }

    @Test
    void aRoleIsToldWithItsTermAndItsLeader() {
        Told node = new Told();
        node.observer.carriesOut(new Effect.RoleChanged(Role.CANDIDATE, 5, 0), node.view(), 9);
        node.observer.carriesOut(new Effect.RoleChanged(Role.FOLLOWER, 6, 2), node.view(), 9);
        node.isTold(
                new NodeEvent.RoleChanged(Role.CANDIDATE, 5, Optional.empty()),
                new NodeEvent.RoleChanged(Role.FOLLOWER, 6, Optional.of("host:2")));
        assertEquals(1, metrics.get("elections"));
    }

    @Test
    void aConfigurationIsToldWithItsMembers() {
        Told node = new Told();
        node.observer.carriesOut(new Effect.ConfigurationChanged(node.three), node.view(), 9);
        stage.run();
        NodeEvent.ConfigurationChanged changed = assertInstanceOf(NodeEvent.ConfigurationChanged.class, heard.get(0));
        assertEquals(7, changed.index());
        assertEquals(
                List.of("host:1", "host:2", "host:3"),
                changed.members().stream().map(MemberInfo::address).toList());
    }

    @Test
    void aSnapshotIsSentWhenItsLastPieceIs() {
        Told node = new Told();
        node.observer.took(new Event.ChunkRead(3, 1, at(8), 5, 0, new byte[3]), 1);
        node.isTold();
        node.observer.took(new Event.ChunkRead(3, 1, at(8), 5, 3, new byte[2]), 1);
        node.isTold(new NodeEvent.SnapshotSent("host:3", 8));
        assertEquals(1, metrics.get("snapshots_sent"));
        assertEquals(5, metrics.get("snapshot_bytes_sent"));
    }

    @Test
    void aSnapshotIsInstalledWhenTheMachineIsToTakeIt() {
        Told node = new Told();
        node.observer.carriesOut(new Effect.StoreChunk(at(8), 5, 0, new byte[5]), node.view(), 9);
        node.isTold();
        node.observer.carriesOut(new Effect.RestoreMachine(at(8)), node.view(), 9);
        node.isTold(new NodeEvent.SnapshotInstalled(8));
    }

    @Test
    void aRecoveryIsToldWithItsCauseAndItsEnd() {
        Told node = new Told();
        node.observer.started(Loss.NONE, List.of());
        node.observer.started(Loss.POWER, List.of());
        node.observer.took(new Event.Recovered(), 2);
        node.isTold(new NodeEvent.RecoveryBegan("power"), new NodeEvent.RecoveryEnded());
    }

    @Test
    void aLogThatIsSetAsideIsToldBeforeTheRecovery() {
        Told node = new Told();
        NodeEvent.LogSetAside aside = new NodeEvent.LogSetAside("log.bad", "entry 7 is damaged");
        node.observer.started(Loss.CORRUPTION, List.of(aside));
        node.isTold(aside, new NodeEvent.RecoveryBegan("corruption"));
    }

    @Test
    void aMachineThatFailsAndIsRebuiltIsTold() {
        Told node = new Told();
        node.observer.machineFailed(12);
        node.observer.machineRebuilt(8);
        node.isTold(new NodeEvent.MachineFailed(12), new NodeEvent.MachineRebuilt(8));
        assertEquals(1, metrics.get("machine_failures"));
    }

    @Test
    void aDifferenceIsToldWithItsPlaceAndWhoseItIs() {
        Told node = new Told();
        Raft raft = new InitialState(
                        1,
                        new HardState(1, 0),
                        LogPosition.START,
                        Configuration.EMPTY,
                        0,
                        LogPosition.START,
                        Limits.DEFAULT)
                .start(Limits.DEFAULT, new SplittableRandom(1), 0);
        node.observer.diverged(new Divergence(17, true, 3, Set.of(3L)), raft);
        node.observer.diverged(new Divergence(18, false, 0, Set.of(2L)), raft);
        node.isTold(
                new NodeEvent.Diverged(17, true, Optional.of("host:3"), List.of("host:3")),
                new NodeEvent.Diverged(18, false, Optional.empty(), List.of("host:2")));
        assertEquals(2, metrics.get("divergences"));
    }

    @Test
    void lastContactIsTheTimeSinceTheLeaderWasHeard() {
        Told node = new Told();
        assertEquals(
                "never",
                Reports.ownStats(node.view(), node.observer.contactNanos(), 0).get("last_contact"));
        Message other = new Message.PreVoteReply(3, 1, 4, false, LogPosition.START);
        node.observer.took(new Event.Received(other), 2);
        assertEquals(-1, node.observer.contactNanos(), "not the leader");
        Message beat = new Message.Append(2, 1, 4, 1, 1, at(9), List.of(), 9);
        node.observer.took(new Event.Received(beat), 2);
        assertTrue(node.observer.contactNanos() >= 0);
        assertEquals("1500ms", Reports.ownStats(node.view(), 1_500_900_000L, 0).get("last_contact"));
    }

    private static NodeEvent assertNotNullEvent(NodeEvent event) {
        assertNotNull(event);
        return event;
    }
}
