package dev.huck.runtime.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the commands with which Redis Cluster and Sentinel clients find the leader. The cluster has two nodes, and the
 * node under test is the first.
 */
final class LeaderDiscoveryCommandsTest {
    private static final String ONE = "0000000000000001000000000000000000000000";
    private static final String TWO = "0000000000000002000000000000000000000000";

    private final CommandProcessingFixture shell;
    private final TestClient client;

    LeaderDiscoveryCommandsTest() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    private String answer(String command) {
        return client.send(command).received().replace(ONE, "ONE").replace(TWO, "TWO");
    }

    @ParameterizedTest
    @CsvSource({
        "CLUSTER SLOTS, *1 *4 :0 :16383 *4 $127.0.0.1 :7481 $ONE *0 *4 $127.0.0.1 :7482 $TWO *0",
        "cluster myid, $ONE",
        "CLUSTER KEYSLOT a, :15495",
        "CLUSTER KEYSLOT x{a}b, :15495",
        "CLUSTER KEYSLOT {}a, :10875",
        "CLUSTER LINKS, *0",
        "CLUSTER COUNTKEYSINSLOT 16384, -ERR Invalid slot",
        "CLUSTER NIX, -ERR unknown subcommand 'NIX'. Try CLUSTER HELP.",
        "READONLY, +OK",
        "READWRITE, +OK",
        "ASKING, +OK",
        "ROLE, *3 $master :10 *1 *3 $127.0.0.1 $7482 $0",
        "WAIT 1 0, :1",
        "WAIT 2 -1, -ERR timeout is negative",
        "WAIT 1 x, -ERR timeout is not an integer or out of range",
        "SENTINEL get-master-addr-by-name mymaster, *2 $127.0.0.1 $7481",
        "SENTINEL GET-MASTER-ADDR-BY-NAME other, *-1",
        "SENTINEL MASTER other, -ERR No such master with that name",
        "SENTINEL MYID, $ONE",
        "SENTINEL CKQUORUM mymaster, +OK 2 usable Sentinels. Quorum and failover authorization can be reached",
    })
    void leaderIsReportedAsTheMaster(String command, String reply) {
        assertEquals(reply, answer(command));
    }

    @Test
    void clusterShardsHasTheSameFieldsAsInRedis() {
        assertEquals(
                "*1 *4 $slots *2 :0 :16383 $nodes *2"
                        + " *14 $id $ONE $port :7481 $ip $127.0.0.1 $endpoint $127.0.0.1 $role $master"
                        + " $replication-offset :10 $health $online"
                        + " *14 $id $TWO $port :7482 $ip $127.0.0.1 $endpoint $127.0.0.1 $role $replica"
                        + " $replication-offset :0 $health $online",
                answer("CLUSTER SHARDS"));
    }

    @Test
    void clusterNodesListsSlotsOnlyForTheMaster() {
        shell.loop.silent.add(2L);
        assertEquals("""
                $ONE 127.0.0.1:7481@7481 myself,master - 0 0 3 connected 0-16383
                TWO 127.0.0.1:7482@7482 slave,fail? ONE 0 0 3 disconnected
                """, answer("CLUSTER NODES"));
    }

    @Test
    void aFollowerNamesTheLeader() {
        shell.loop.role = Role.FOLLOWER;
        shell.loop.leader = Optional.of("127.0.0.1:7482");
        assertEquals("*5 $slave $127.0.0.1 :7482 $connected :10", answer("ROLE"));
        assertTrue(answer("CLUSTER SLOTS").startsWith("*1 *4 :0 :16383 *4 $127.0.0.1 :7482 $TWO"));
        assertEquals("*2 $127.0.0.1 $7482", answer("SENTINEL get-master-addr-by-name mymaster"));
    }

    /** Makes this node a follower whose polls find the other node down, and the group with the given problems. */
    private void follow(Optional<String> leader, ClusterHealth.Problem... problems) {
        shell.loop.role = Role.FOLLOWER;
        shell.loop.leader = leader;
        ClusterHealth polled = new ClusterHealth(
                List.of(new ClusterHealth.NodeHealth("two", "127.0.0.1:7482", Optional.empty(), 1, false)),
                List.of(new ClusterHealth.GroupHealth(
                        "default", Optional.empty(), List.of(), List.of(), List.of(problems))));
        shell.health = new ClusterHealthSource() {
            @Override
            public CompletionStage<ClusterHealth> poll() {
                return CompletableFuture.completedFuture(polled);
            }

            @Override
            public ClusterHealth latest() {
                return polled;
            }
        };
    }

    @Test
    void followerMarksTheMembersThatMissedThePoll() {
        follow(Optional.empty());
        assertTrue(answer("CLUSTER NODES").endsWith("0 0 3 disconnected\n"));
        assertTrue(answer("CLUSTER SHARDS").endsWith("$health $fail"));
        assertTrue(answer("SENTINEL SENTINELS mymaster").contains("$sentinel,s_down,disconnected"));
    }

    @Test
    void clusterStateFailsInAnOutageButNotInAnElection() {
        follow(Optional.of("127.0.0.1:7482"));
        assertTrue(answer("CLUSTER INFO").startsWith("$cluster_state:ok"));
        follow(Optional.empty());
        assertTrue(answer("CLUSTER INFO").startsWith("$cluster_state:ok"));
        follow(Optional.empty(), ClusterHealth.Problem.UNAVAILABLE);
        assertTrue(answer("CLUSTER INFO").startsWith("$cluster_state:fail"));
    }

    @Test
    void leaderIsReportedAsConnectedEvenIfItMissedAPoll() {
        follow(Optional.of("127.0.0.1:7482"));
        assertTrue(answer("CLUSTER NODES").endsWith("master - 0 0 3 connected 0-16383\n"));
    }

    @Test
    void lastLeaderIsReportedAsMasterWhileThereIsNoLeader() {
        shell.loop.role = Role.FOLLOWER;
        shell.loop.leader = Optional.of("127.0.0.1:7482");
        answer("ROLE");
        shell.loop.leader = Optional.empty();
        assertEquals("*5 $slave $127.0.0.1 :7482 $connect :10", answer("ROLE"));
        assertTrue(answer("CLUSTER INFO").startsWith("$cluster_state:fail\r\ncluster_slots_assigned:16384\r\n"));
        assertTrue(answer("SENTINEL CKQUORUM mymaster").startsWith("-NOQUORUM "));
    }

    @Test
    void sentinelRepliesContainTheFieldsThatClientsRead() {
        String master = answer("SENTINEL MASTERS");
        assertTrue(master.startsWith("*1 *"), master);
        for (String field : new String[] {
            "$name $mymaster",
            "$ip $127.0.0.1",
            "$port $7481",
            "$flags $master",
            "$num-slaves $1",
            "$num-other-sentinels $1",
            "$quorum $2"
        }) {
            assertTrue(master.contains(field), field + " in " + master);
        }
        String replicas = answer("SENTINEL REPLICAS mymaster");
        assertEquals(replicas, answer("SENTINEL SLAVES mymaster"));
        for (String field : new String[] {
            "$flags $slave", "$master-link-status $ok", "$master-host $127.0.0.1", "$master-port $7481"
        }) {
            assertTrue(replicas.contains(field), field + " in " + replicas);
        }
        assertTrue(answer("SENTINEL SENTINELS mymaster").startsWith("*1 *"));
    }

    @Test
    void switchMasterSubscribersAreNotifiedOfANewLeader() {
        shell.machines.onLeaderChanged("127.0.0.1:7481");
        client.send("SUBSCRIBE +switch-master").received();
        shell.machines.onLeaderChanged(null);
        shell.machines.onLeaderChanged("127.0.0.1:7481");
        assertEquals("", client.received(), "it leads again");
        shell.machines.onLeaderChanged("127.0.0.1:7482");
        assertEquals("*3 $message $+switch-master $mymaster 127.0.0.1 7481 127.0.0.1 7482", client.received());
    }
}
