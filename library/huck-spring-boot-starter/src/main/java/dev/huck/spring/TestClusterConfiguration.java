package dev.huck.spring;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.stream.IntStream;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/** Runs the application's services on the cluster of a {@link HuckTest}. */
@Import({NodeProgram.class, LeaderTaskRunner.class})
final class TestClusterConfiguration {
    private final int nodes;

    TestClusterConfiguration(int nodes) {
        this.nodes = nodes;
    }

    /** Ignores the properties {@code huck.node.*}, which may name the peers and the backups of a real cluster. */
    @Bean
    TestCluster huckTestCluster(NodeProgram program) {
        TestCluster cluster = TestCluster.of(nodes, program::newDefaultMachine).options(program::customize);
        program.otherServices().forEach(service -> cluster.kind(service.group(), service::newMachine));
        try {
            cluster.start();
            program.otherServices().forEach(service -> cluster.createGroup(service.group(), service.group()));
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    @Bean(ClusterConnection.BEAN_NAME)
    ClusterConnection huckConnection(TestCluster cluster) {
        return new ClusterConnection(
                group -> group.equals(Groups.DEFAULT)
                        ? cluster.client()
                        : cluster.group(group).client(),
                clients -> runningNode(cluster).health());
    }

    /** Serves as the {@code Client} bean too, so that the beans of both nodes and clients find what they inject. */
    @Bean
    @Lazy
    @Fallback
    HuckClient huckTestClient(TestCluster cluster) {
        return HuckClient.connect(IntStream.range(0, nodes)
                .mapToObj(number -> cluster.node(number).address())
                .toArray(String[]::new));
    }

    /** Stands in for the application's own node, by passing each call to a node that the test has not killed. */
    @Bean(destroyMethod = "")
    Node huckNode(TestCluster cluster) {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(
                                method.getDeclaringClass() == Object.class ? this : runningNode(cluster), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    void restartStoppedNodes(TestCluster cluster) {
        IntStream.range(0, nodes)
                .filter(number -> !isRunning(cluster.node(number)))
                .forEach(cluster::restart);
    }

    private Node runningNode(TestCluster cluster) {
        return IntStream.range(0, nodes)
                .mapToObj(cluster::node)
                .filter(TestClusterConfiguration::isRunning)
                .findFirst()
                .orElse(cluster.node(0));
    }

    private static boolean isRunning(Node node) {
        return node.status().role() != Role.SHUTDOWN;
    }
}
