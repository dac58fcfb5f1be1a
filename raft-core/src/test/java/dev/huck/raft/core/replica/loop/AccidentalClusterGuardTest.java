package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.runtime.message.JoinMessage.JoinInvitation;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.RaftMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AccidentalClusterGuardTest {
    private static final long OTHER_CLUSTER = 77;

    private final ManualCluster cluster = new ManualCluster();

    /** Delivers a message that another cluster has meant for its member at this node's address. */
    private void callFormerMember(TestNode at) {
        at.receive(OTHER_CLUSTER, 5, new RaftMessage.PreVote(9, 5, 1, LogPosition.START));
        cluster.run(0);
    }

    private void invite(TestNode invited) {
        invited.receive(OTHER_CLUSTER, 0, new JoinInvitation(ManualCluster.address(9), false));
        cluster.run(0);
    }

    private TestNode usedNode() {
        TestNode used = cluster.start(1, Options.builder().joinsIfInvited(true));
        cluster.await(used.node.client().send("inc"));
        return used;
    }

    private String stopMessage(TestNode stopped) {
        assertTrue(stopped.node.isEventLoopStopped());
        return cluster.awaitFailure(stopped.node.shutdown()).getMessage();
    }

    private void assertIgnoresOtherCluster(TestNode member) {
        callFormerMember(member);
        invite(member);
        assertFalse(member.node.isEventLoopStopped());
        List<JoinReply> replies = member.sent(JoinReply.class);
        assertTrue(replies.get(replies.size() - 1).message().contains("belongs to another cluster"));
    }

    @Test
    void unusedClusterStopsWhenAnotherClusterCallsItsAddress() {
        TestNode unused = cluster.start(1, Options.builder().joinTimeout(Duration.ofSeconds(1)));
        cluster.run(1_000);
        callFormerMember(unused);
        String message = stopMessage(unused);
        assertTrue(message.contains("If it is lost, start this node with --join 127.0.0.1:9 --readmit"), message);
    }

    @Test
    void newClusterWithWritesStopsAndAsksToKeepItsDirectory() {
        TestNode used = usedNode();
        callFormerMember(used);
        String message = stopMessage(used);
        assertTrue(message.contains("move this directory away"), message);
    }

    @Test
    void usedClusterStopsAlsoLongAfterItsCreation() {
        TestNode used = usedNode();
        cluster.await(used.node.shutdown());
        used.start(Options.builder().joinTimeout(Duration.ofSeconds(1)));
        cluster.run(2_000);

        callFormerMember(used);

        assertTrue(stopMessage(used).contains("move this directory away"));
    }

    @Test
    void calledNodeRefusesEveryStartUntilAnOperatorKeepsItsCluster() throws IOException {
        TestNode used = usedNode();
        callFormerMember(used);
        String message = stopMessage(used);

        for (Options.Builder options :
                List.of(Options.builder(), Options.builder().join(ManualCluster.address(9)))) {
            assertEquals(
                    message,
                    assertThrows(HuckException.StartFailed.class, () -> used.start(options))
                            .getMessage());
        }
        assertTrue(message.endsWith("node.created"), message);
        used.disk.delete("node.created");

        assertIgnoresOtherCluster(used.start(Options.builder()));
        assertEquals(2, cluster.await(used.node.client().send("inc")).asLong());
    }

    @Test
    void calledNodeWithoutDataNeverCreatesAClusterAgain() {
        TestNode unused = cluster.start(1, Options.builder());
        callFormerMember(unused);
        stopMessage(unused);

        for (int start = 0; start < 2; start++) {
            unused.start(Options.builder());
            cluster.run(2_000);
            assertEquals(List.of(), unused.node.status().members());
            cluster.await(unused.node.shutdown());
        }
    }

    @Test
    void clusterRestoredFromABackupKeepsRunning(@TempDir Path folder) throws IOException {
        Path backup = usedNode().backUp(folder);
        assertIgnoresOtherCluster(cluster.start(2, Options.builder().restore(backup)));
    }

    @Test
    void clusterOfSeveralNodesKeepsRunning() {
        assertIgnoresOtherCluster(cluster.startVoters(2, () -> Options.builder().joinsIfInvited(true))
                .get(0));
    }

    @Test
    void founderThatWasRemovedIsNotMistakenForTheOneRemainingMember() {
        TestNode founder = cluster.startVoters(2, Options::builder).get(0);
        cluster.await(founder.node.removeMember(founder.node.address()));
        assertEquals(1, founder.node.status().members().size());
        assertIgnoresOtherCluster(founder);
    }

    @Test
    void singleNodeThatDiscoversItsMembersKeepsRunning() {
        TestNode single = cluster.new TestNode(1) {
            @Override
            public List<DiscoveryProvider> discoveryProviders() {
                return List.of(new DiscoveryProvider() {
                    @Override
                    public String name() {
                        return "none";
                    }

                    @Override
                    public Discovery open(String name, String node, String address) {
                        return new Discovery() {
                            @Override
                            public Set<String> found() {
                                return Set.of();
                            }

                            @Override
                            public void close() {}
                        };
                    }
                });
            }
        };
        single.start(Options.builder());
        cluster.await(single.node.shutdown());
        single.start(Options.builder().discover("orders"));
        assertIgnoresOtherCluster(single);
    }

    @Test
    void unusedClusterStopsToAcceptAnInvitation() {
        TestNode unused = cluster.start(1, Options.builder().joinsIfInvited(true));
        invite(unused);
        String message = stopMessage(unused);
        assertTrue(message.startsWith("INVITED the node at 127.0.0.1:9"), message);
    }

    @Test
    void usedClusterDeclinesAnInvitation() {
        TestNode used = usedNode();
        invite(used);
        assertFalse(used.node.isEventLoopStopped());
        assertFalse(used.sent(JoinReply.class).get(0).accepted());
    }
}
