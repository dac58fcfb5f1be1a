package dev.huck.raft.core.replica.bootstrap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.BootstrapVoteFile;
import dev.huck.runtime.storage.BootstrapVoteFile.BootstrapVote;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.TestTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Store 1 starts with an empty directory, and the test plays the rest of its node and the other nodes. */
class ClusterBootstrapTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final ManualEventThread thread = new ManualEventThread();
    private final List<String> sentTo = new ArrayList<>();
    private final PeerMessenger peers = new PeerMessenger(
            1,
            new DataDirectoryIncarnation(1, 1),
            "host:1",
            new TestTransport((address, frame) -> sentTo.add(address)),
            0,
            new NodeMetrics());
    private final List<DiscoveryProvider> providers = new ArrayList<>(List.of(new FixedDiscovery()));
    private final NodeEnvironment environment = new NodeTestEnvironment(store -> store) {
        @Override
        public long nanoTime() {
            return SECOND + thread.now();
        }

        @Override
        public List<DiscoveryProvider> discoveryProviders() {
            return providers;
        }
    };
    private final BootstrapVoteFile voteFile = new BootstrapVoteFile(environment.disk(), 1);
    private final List<Long> createdClusters = new ArrayList<>();
    private Configuration configuration = Configuration.EMPTY;
    private boolean isRegistered;
    private boolean isDiscoveryClosed;

    /** Always finds {@code host:2}. */
    private final class FixedDiscovery implements DiscoveryProvider, Discovery {
        @Override
        public String name() {
            return "fixed";
        }

        @Override
        public Discovery open(String cluster, String node, String address) {
            return this;
        }

        @Override
        public Set<String> found() {
            return Set.of("host:2");
        }

        @Override
        public void close() {
            isDiscoveryClosed = true;
        }
    }

    /** A node without a leader, whose writes complete when the test runs the thread. */
    private final class Host implements ClusterBootstrap.NodeCallbacks {
        @Override
        public Configuration configuration() {
            return configuration;
        }

        @Override
        public boolean hasLeader() {
            return false;
        }

        @Override
        public long timeAmong(Configuration first) {
            return 1;
        }

        @Override
        public void write(ClusterBootstrap.FileTask work, Runnable then) {
            thread.execute(() -> {
                assertDoesNotThrow(work::run);
                then.run();
            });
        }

        @Override
        public void createCluster(long cluster, byte[] first, Runnable then) {
            createdClusters.add(cluster);
            peers.setClusterId(cluster);
            thread.execute(() -> {
                configuration = LogEntryCodec.configuration(1, first);
                then.run();
            });
        }

        @Override
        public void registerWithCluster() {
            isRegistered = true;
        }
    }

    private static Member member(long store) {
        return new Member(
                store, "n" + store, "host:" + store, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT);
    }

    private static Configuration configurationOf(long other) {
        return new Configuration(1, List.of(member(1), member(other)), Configuration.Settings.DEFAULT);
    }

    private ClusterBootstrap start(Options.Builder options) throws IOException {
        ClusterBootstrap bootstrap = new ClusterBootstrap(
                environment, thread, peers, member(1), options.build(), Configuration.Settings.DEFAULT, new Host());
        bootstrap.start();
        return bootstrap;
    }

    /** Returns the introduction of store 2, which has promised to wait for this node's cluster. */
    private static BootstrapAnnouncement promise(String name, int expect) {
        return new BootstrapAnnouncement(false, name, expect, member(2), 1, List.of());
    }

    @Test
    void discoveryWithoutAProviderFailsTheStart() {
        providers.clear();
        HuckException refused = assertThrows(
                HuckException.StartFailed.class, () -> start(Options.builder().discover("shop")));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("no discovery provider is installed"), refused::toString);
    }

    @Test
    void discoveredNodesAreContactedUntilTheNodeStops() throws IOException {
        ClusterBootstrap bootstrap = start(Options.builder().discover("shop"));
        thread.advanceTime(2 * SECOND);
        assertEquals(List.of("host:2", "host:2"), sentTo);

        bootstrap.stop();
        thread.advanceTime(2 * SECOND);
        assertEquals(2, sentTo.size());
        assertTrue(isDiscoveryClosed);
    }

    @ParameterizedTest
    @CsvSource({"shop, 1", "'', 1", "bank, 0"})
    void nodeFoundsNoClusterWithANodeOfAnotherName(String name, int clusters) throws IOException {
        start(Options.builder().discover("shop").expect(2)).onIntroduction(promise(name, 2), "host:2", 0);
        thread.run();
        assertEquals(clusters, createdClusters.size());
    }

    @Test
    void nodeReportsAnObstacleInsteadOfFoundingACluster() throws IOException {
        ClusterBootstrap bootstrap = start(Options.builder().join("host:2").expect(2));
        bootstrap.onIntroduction(promise("", 3), "host:2", 0);
        thread.run();
        assertEquals(List.of(), createdClusters);
        assertEquals(
                "this node expects 2 nodes, and n2 at host:2 expects 3: start all with the same --expect",
                bootstrap.waitReason());
    }

    @Test
    void founderThatIsAddedToAClusterWhileItWritesItsDecisionCreatesNoOther() throws IOException {
        start(Options.builder().join("host:2").expect(2)).onIntroduction(promise("", 2), "host:2", 0);
        peers.setClusterId(77);
        thread.run();
        assertEquals(List.of(), createdClusters);
        assertNull(voteFile.read());
    }

    @Test
    void nodeThatHasReceivedAConfigurationEndsItsBootstrap() throws IOException {
        ClusterBootstrap bootstrap = start(Options.builder().join("host:2").expect(2));
        assertFalse(isRegistered);
        configuration = configurationOf(3);
        bootstrap.onIntroduction(promise("", 2), "host:2", 0);
        thread.run();
        assertTrue(isRegistered);
        assertEquals(List.of(), createdClusters);
        assertEquals("", bootstrap.waitReason());
    }

    @Test
    void interruptedFoundingIsCompletedEvenWithoutTheExpectOption() throws IOException {
        voteFile.write(BootstrapVote.createCluster(77, LogEntryCodec.configuration(0, configurationOf(2))));
        start(Options.builder());
        assertEquals(List.of(77L), createdClusters);
        assertFalse(isRegistered, "the first entry is not on disk yet");

        thread.advanceTime(SECOND);
        assertTrue(isRegistered);
        assertNull(voteFile.read());
    }

    @Test
    void nodeRestartedWithoutTheExpectOptionAsksToJoinAndKeepsItsPromiseUntilItHasACluster() throws IOException {
        voteFile.write(BootstrapVote.promise(-5, "host:5"));
        start(Options.builder().join("host:2"));
        assertTrue(isRegistered);
        thread.advanceTime(2 * SECOND);
        assertNotNull(voteFile.read());

        peers.setClusterId(77);
        thread.advanceTime(2 * SECOND);
        assertNull(voteFile.read());
    }
}
