package dev.huck.runtime.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateDigest;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.FaultyCounterMachine;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.MemoryDisk;
import dev.huck.runtime.testing.TestTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests divergence detection among several nodes, using scripted digests instead of real state machines. */
class DivergenceDetectorTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final ManualEventThread machineThread = new ManualEventThread();
    private final TreeMap<String, SimulatedNode> nodes = new TreeMap<>();
    /** The ids of all digest requests that were sent. */
    private final Set<Long> calls = new TreeSet<>();

    private long wall = 1;

    private final class SimulatedNode {
        final long store;
        final ReplicatedState state = new ReplicatedState(
                MachineSource.inHeap(() -> new FaultyCounterMachine(() -> false)),
                SnapshotStore.open(new MemoryDisk(), 2),
                () -> 0,
                () -> 0);
        final List<StateDivergence> findings = new ArrayList<>();
        final DivergenceDetector agreement;
        boolean reachable = true;
        /** Whether this node's state machine uses a command table, which hashes results differently. */
        boolean usesCommandTable;
        /** The number of digest requests after which this node is rebuilt with the correct state; 0 for never. */
        int rebuiltAtQuestion;
        /** The number of entries that all nodes apply whenever this node receives a digest request. */
        int appliedAtQuestion;

        SimulatedNode(long store, Configuration configuration) throws IOException {
            this.store = store;
            PeerMessenger peers = new PeerMessenger(
                    store,
                    new DataDirectoryIncarnation(1, store),
                    address(store),
                    new TestTransport(this::send),
                    1,
                    new NodeMetrics());
            peers.setConfiguration(configuration);
            state.configured(configuration);
            agreement = new DivergenceDetector(
                    new PeerDigestChannel(peers),
                    new BatchExecutor(machineThread, machineThread::execute),
                    state,
                    () -> wall,
                    findings::add);
            agreement.start();
        }

        private void send(String address, byte[] frame) {
            machineThread.execute(() -> nodes.get(address).receive(frame));
        }

        private void receive(byte[] frame) {
            try {
                DigestMessage message = (DigestMessage) PeerCodec.decode(frame).message();
                String sender = PeerCodec.decode(frame).senderAddress();
                if (!reachable || !nodes.get(sender).reachable) {
                    return;
                }
                if (message instanceof DigestMessage.DigestReport report) {
                    agreement.onReport(report);
                } else if (message instanceof DigestMessage.DigestRequest question) {
                    calls.add(question.call());
                    if (--rebuiltAtQuestion == 0) {
                        rebuild();
                    }
                    if (appliedAtQuestion > 0) {
                        long more = state.digest().index() + appliedAtQuestion;
                        nodes.values().forEach(node -> node.apply(more, 0));
                    }
                    agreement.onRequest(question, sender);
                } else if (message instanceof DigestMessage.DigestReply answer) {
                    agreement.onResponse(answer);
                }
            } catch (MalformedFrameException e) {
                throw new AssertionError(e);
            }
        }

        private void rebuild() {
            long to = state.digest().index();
            state.digest().begin(0, 0);
            agreement.onStateReplaced();
            apply(to, 0);
        }

        /**
         * Applies entries up to an index, with a result that differs from the other nodes' result at {@code wrongAt}.
         */
        void apply(long to, long wrongAt) {
            for (long index = state.digest().index() + 1; index <= to; index++) {
                long result = index == wrongAt ? -1 : index;
                state.digest().result(usesCommandTable ? ~result : result, usesCommandTable ? result : ~result);
                state.digest().applied(new LogEntry(index, 1, LogEntryCodec.noop(index)));
            }
            agreement.onApplied();
        }
    }

    private static String address(long store) {
        return "10.0.0." + store + ":7481";
    }

    private List<SimulatedNode> cluster(int size) throws IOException {
        List<Member> members = new ArrayList<>();
        for (long store = 1; store <= size; store++) {
            members.add(new Member(
                    store, "n" + store, address(store), Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT));
        }
        Configuration configuration = new Configuration(1, members, Configuration.Settings.DEFAULT);
        for (long store = 1; store <= size; store++) {
            nodes.put(address(store), new SimulatedNode(store, configuration));
        }
        return List.copyOf(nodes.values());
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            machineThread.advanceTime(SECOND);
        }
    }

    /** Otherwise a late response to the earlier process would be mistaken for a response to a new request. */
    @Test
    void restartedNodeUsesDifferentRequestIds() throws IOException {
        List<Set<Long>> runs = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            wall += SECOND;
            List<SimulatedNode> all = cluster(2);
            all.get(0).apply(10, 0);
            all.get(1).apply(10, 5);
            pass(3);
            all.forEach(node -> node.agreement.stop());
            assertFalse(calls.isEmpty());
            runs.add(Set.copyOf(calls));
            pass(3);
            calls.clear();
        }
        assertTrue(Collections.disjoint(runs.get(0), runs.get(1)), runs::toString);
    }

    @Test
    void equalStatesReportNoDivergence() throws IOException {
        List<SimulatedNode> all = cluster(3);
        all.get(0).apply(100, 0);
        pass(3);
        all.get(1).apply(70, 0);
        all.get(2).apply(200, 0);
        pass(3);
        all.forEach(node -> assertTrue(node.findings.isEmpty()));
    }

    @Test
    void machineWithCommandTableIsNotDivergentAndStaysComparable() throws IOException {
        List<SimulatedNode> all = cluster(3);
        all.forEach(node -> node.apply(10, 0));
        all.get(1).usesCommandTable = true;
        all.forEach(node -> node.apply(60, 0));
        pass(4);
        all.forEach(node -> node.apply(90, 0));
        pass(4);
        all.forEach(node -> assertEquals(List.of(), node.findings));
        assertEquals(
                1,
                all.stream().map(node -> node.state.digest().value()).distinct().count());

        all.forEach(node -> node.apply(120, node.usesCommandTable ? 100 : 0));
        pass(4);
        all.forEach(node -> assertEquals(
                List.of("100 true 2"),
                node.findings.stream()
                        .map(found -> found.index() + " " + found.exact() + " " + found.outlier())
                        .toList()));
    }

    @Test
    void rollingSwitchToCommandTableReportsNoDivergence() throws IOException {
        List<SimulatedNode> all = cluster(4);
        for (int upgraded = 0; upgraded < 4; upgraded++) {
            SimulatedNode next = all.get(upgraded);
            long snapshot = next.state.digest().index() / 2;
            next.state.digest().begin(snapshot, next.state.digest().at(snapshot));
            next.agreement.onStateReplaced();
            next.usesCommandTable = true;
            long to = 50L * (upgraded + 1);
            all.forEach(node -> node.apply(to, 0));
            pass(8);
        }
        all.forEach(node -> assertEquals(List.of(), node.findings));
        assertEquals(
                1,
                all.stream().map(node -> node.state.digest().value()).distinct().count());
    }

    @Test
    void allNodesReportFirstDivergingEntryAndOutlier() throws IOException {
        List<SimulatedNode> all = cluster(5);
        for (SimulatedNode node : all) {
            node.apply(1_000, node.store == 4 ? 437 : 0);
        }
        pass(3);
        for (SimulatedNode node : all) {
            assertEquals(1, node.findings.size());
            StateDivergence finding = node.findings.get(0);
            assertTrue(finding.exact());
            assertEquals(437, finding.index());
            assertEquals(4, finding.outlier());
        }
    }

    @Test
    void divergenceIsFoundWhenNodesAreAtDifferentIndexes() throws IOException {
        List<SimulatedNode> all = cluster(3);
        all.forEach(node -> node.apply(50, 0));
        pass(3);
        all.get(0).apply(90, 60);
        all.get(1).apply(55, 0);
        all.get(2).apply(300, 0);
        pass(5);
        assertEquals(
                List.of(0L),
                all.get(2).findings.stream().map(StateDivergence::outlier).toList());
        all.get(1).apply(300, 0);
        all.get(0).apply(300, 60);
        pass(5);
        assertEquals(
                List.of(0L, 1L),
                all.get(2).findings.stream().map(StateDivergence::outlier).toList());
        assertEquals(60, all.get(0).findings.get(0).index());
        assertEquals(1, all.get(0).findings.get(0).outlier());
    }

    /**
     * A restarted node recomputes the entries after its snapshot, and may then differ at an entry that matched before.
     */
    @Test
    void divergenceIsFoundAtEntryThatMatchedBeforePeerRestarted() throws IOException {
        List<SimulatedNode> all = cluster(3);
        all.forEach(node -> node.apply(209, 0));
        pass(3);
        SimulatedNode restarted = all.get(2);
        restarted.state.digest().begin(166, restarted.state.digest().at(166));
        restarted.agreement.onStateReplaced();
        restarted.apply(214, 167);
        all.get(0).apply(230, 0);
        all.get(1).apply(230, 0);
        pass(5);
        restarted.apply(230, 0);
        pass(5);
        assertEquals(List.of(new StateDivergence(167, true, 3, Set.of(3L))), all.get(0).findings);
        assertEquals(List.of(new StateDivergence(167, true, 3, Set.of(3L))), all.get(1).findings);
        assertEquals(List.of(new StateDivergence(167, true, 3, Set.of(1L, 2L))), restarted.findings);
    }

    @Test
    void twoNodeClusterReportsDivergenceWithoutOutlier() throws IOException {
        List<SimulatedNode> all = cluster(2);
        all.get(0).apply(20, 10);
        all.get(1).apply(20, 0);
        pass(5);
        for (SimulatedNode node : all) {
            assertEquals(
                    List.of(10L),
                    node.findings.stream().map(StateDivergence::index).toList());
            assertEquals(0, node.findings.get(0).outlier());
        }
    }

    @Test
    void twoOfFiveNodesWithSameWrongStateAreBothOutliers() throws IOException {
        List<SimulatedNode> all = cluster(5);
        for (SimulatedNode node : all) {
            node.apply(20, node.store <= 2 ? 7 : 0);
        }
        pass(5);
        for (SimulatedNode node : all) {
            assertEquals(7, node.findings.get(0).index());
            assertEquals(node.store == 2 ? 2 : 1, node.findings.get(0).outlier());
        }
    }

    @Test
    void noOutlierIsNamedWithoutReachableAgreeingMajority() throws IOException {
        List<SimulatedNode> all = cluster(5);
        for (SimulatedNode node : all) {
            node.apply(20, node.store == 1 ? 7 : 0);
            node.reachable = node.store <= 3;
        }
        pass(10);
        assertEquals(0, all.get(0).findings.get(0).outlier());
        assertEquals(List.of(2L, 3L), List.copyOf(all.get(0).findings.get(0).others()));
    }

    @Test
    void divergenceOlderThanKeptDigestsIsReportedAsInexact() throws IOException {
        List<SimulatedNode> all = cluster(3);
        for (SimulatedNode node : all) {
            node.apply(StateDigest.MAX_KEPT_DIGESTS + 500L, node.store == 1 ? 3 : 0);
        }
        pass(3);
        StateDivergence finding = all.get(0).findings.get(0);
        assertFalse(finding.exact());
        assertEquals(501, finding.index());
        assertEquals(1, finding.outlier());
    }

    @Test
    void firstDivergingEntryIsFoundUnderHighLoadWithOneMemberDown() throws IOException {
        List<SimulatedNode> all = cluster(5);
        all.get(4).reachable = false;
        long applied = 0;
        for (int step = 0; step < 30; step++) {
            applied += 20_000;
            for (SimulatedNode node : all.subList(0, 4)) {
                node.apply(applied, node.store == 2 ? 190_000 : 0);
            }
            machineThread.advanceTime(SECOND / 10);
        }
        for (SimulatedNode node : all.subList(0, 4)) {
            assertEquals(1, node.findings.size());
            assertTrue(node.findings.get(0).exact());
            assertEquals(190_000, node.findings.get(0).index());
            assertEquals(2, node.findings.get(0).outlier());
        }
    }

    @Test
    void outlierIsNamedEvenIfSearchedDigestsAreEvictedDuringSearch() throws IOException {
        List<SimulatedNode> all = cluster(3);
        for (SimulatedNode node : all) {
            node.apply(1_000, node.store == 3 ? 700 : 0);
            node.appliedAtQuestion = StateDigest.MAX_KEPT_DIGESTS / 8;
        }
        machineThread.advanceTime(SECOND);
        assertEquals(3, all.get(0).findings.get(0).outlier());
        assertFalse(all.get(0).findings.get(0).exact());
    }

    @Test
    void rebuildDuringSearchNeverCausesWrongDivergenceIndex() throws IOException {
        int unnamed = 0;
        for (int question = 1; question <= 24; question++) {
            nodes.clear();
            List<SimulatedNode> all = cluster(3);
            for (SimulatedNode node : all) {
                node.apply(100, node.store == 1 ? 60 : 0);
            }
            all.get(0).rebuiltAtQuestion = question;
            pass(5);
            for (SimulatedNode node : all) {
                for (StateDivergence finding : node.findings) {
                    assertEquals(60, finding.index(), "rebuilt at question " + question);
                    assertTrue(finding.exact());
                }
                unnamed += node.findings.isEmpty() ? 1 : 0;
                node.agreement.stop();
            }
        }
        assertTrue(unnamed > 0, "no search was cut short");
    }

    @Test
    void digestContinuesFromSnapshot() throws IOException {
        List<SimulatedNode> all = cluster(3);
        all.get(0).apply(100, 0);
        all.get(1).state.digest().begin(60, all.get(0).state.digest().at(60));
        all.get(1).apply(100, 0);
        assertEquals(
                all.get(0).state.digest().value(), all.get(1).state.digest().value());
        all.get(2).state.digest().begin(60, 0);
        all.get(2).apply(100, 0);
        assertNotEquals(
                all.get(0).state.digest().value(), all.get(2).state.digest().value());
        pass(3);
        assertEquals(3, all.get(2).findings.get(0).outlier());
    }
}
