package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.Voting;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.process.ProductionEnvironment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** While a third node becomes a voter, the cluster still needs both of its old voters. */
@Tag("ci")
class JointConfigurationTest {
    private volatile CompletableFuture<Boolean> mayStoreJoint = CompletableFuture.completedFuture(true);

    @Test
    void testClusterSurvivesTheLossOfANodeAsSoonAsItHasStarted() {
        try (TestCluster cluster = TestCluster.of(3, CloneMachine::new).start()) {
            for (int node = 0; node < 3; node++) {
                assertFalse(cluster.node(node).status().configuration().joint());
            }
            cluster.kill(1);
            assertEquals(1, cluster.send("incr", "count").asLong());
        }
    }

    @Test
    void oldVoterMayStopOnlyAfterTheJointConfiguration(@TempDir Path folder) throws Exception {
        try (Node leader = Node.open(options(folder, "leader").build(), CloneMachine::new);
                Node old = openWithBlockableLog(
                        options(folder, "old").join(leader.address()).build());
                Node added = Node.open(
                        options(folder, "added")
                                .join(leader.address())
                                .learner(true)
                                .build(),
                        CloneMachine::new)) {
            awaitVoting(old, Voting.VOTER);
            awaitVoting(added, Voting.LEARNER);
            Await.until("a committed configuration", () -> {
                ConfigurationInfo configuration = leader.status().configuration();
                return configuration.committed() && !configuration.joint();
            });
            CompletionStage<Void> promotion;
            mayStoreJoint = new CompletableFuture<>();
            try {
                promotion = leader.promote("added");
                awaitVoting(added, Voting.INCOMING);
                assertFalse(mayStop(leader, "old"));
                assertTrue(leader.status().configuration().joint());
            } finally {
                mayStoreJoint.complete(true);
            }
            done(promotion);
            Await.until("the cluster to do without the old voter", () -> mayStop(leader, "old"));
        }
    }

    private static Options.Builder options(Path folder, String id) {
        return Options.builder()
                .id(id)
                .directory(folder.resolve(id))
                .address("127.0.0.1:0")
                .electionTimeoutMin(Duration.ofSeconds(5))
                .electionTimeoutMax(Duration.ofSeconds(10));
    }

    private static void awaitVoting(Node node, Voting voting) throws Exception {
        String id = node.status().id();
        Await.until(
                id + " to be ready and " + voting,
                () -> node.health().isReady()
                        && node.status().members().stream()
                                .anyMatch(member -> member.id().equals(id) && member.voting() == voting));
    }

    private static boolean mayStop(Node asked, String id) throws Exception {
        return done(asked.clusterHealth()).objectionToStopping(List.of(id)).isEmpty();
    }

    private Node openWithBlockableLog(Options options) throws Exception {
        NodeEnvironment real = new ProductionEnvironment(options, Throwable::printStackTrace);
        NodeEnvironment environment = proxy(NodeEnvironment.class, (self, method, arguments) -> {
            Object result = method.invoke(real, arguments);
            return result instanceof LogStore log ? blockable(log) : result;
        });
        return RaftNode.open(environment, options, CloneMachine::new);
    }

    private LogStore blockable(LogStore log) {
        return proxy(LogStore.class, (self, method, arguments) -> {
            if (method.getName().equals("append")
                    && ((List<?>) arguments[0]).stream().anyMatch(entry -> isJoint((LogEntry) entry))) {
                mayStoreJoint.join();
            }
            return method.invoke(log, arguments);
        });
    }

    private static boolean isJoint(LogEntry entry) {
        return LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION
                && LogEntryCodec.configuration(entry.index(), entry.payload()).isJoint();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        return handler.invoke(self, method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
