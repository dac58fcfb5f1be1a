package dev.huck.spring;

import dev.huck.metrics.HuckMetrics;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Runs a node in the application. The node opens before the beans that use it are created. It closes after the web server has
 * finished its requests, the leader tasks have ended, and those beans have been destroyed.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(annotation = HuckService.class)
@ConditionalOnMissingBean(ClusterConnection.class)
@Import({NodeProgram.class, LeaderTaskRunner.class, NodeWatcher.class, ServiceGroups.class})
final class NodeConfiguration {
    private static final long BOOTSTRAP_POLL_MILLIS = 20;

    private volatile boolean isNewNode;

    @Bean
    Options huckOptions(
            HuckProperties properties,
            NodeProgram program,
            ServiceGroups groups,
            ObjectProvider<SslBundles> bundles,
            Environment environment) {
        properties.requireUnset(HuckProperties.CLIENT, "huck.client.nodes is not set");
        Options.Builder options = Options.builder();
        Optional.ofNullable(environment.getProperty("spring.application.name")).ifPresent(options::programName);
        Optional.ofNullable(environment.getProperty("spring.application.version"))
                .ifPresent(options::programVersion);
        properties.applyTo(options);
        properties
                .text(HuckProperties.NODE_SSL_BUNDLE)
                .ifPresent(name -> options.tlsContext(new BundleSslContext(bundles.getObject(), name)));
        groups.addKindsTo(options);
        program.customize(options);
        return options.build();
    }

    @Bean
    HttpSettings huckHttpSettings(HuckProperties properties) {
        return new HttpSettings(properties);
    }

    @Bean
    @DependsOn("huckHttpSettings")
    Node huckNode(Options options, NodeProgram program, ServiceGroups groups) throws InterruptedException {
        isNewNode = !NodeWatcher.hasData(options.directory());
        Node node = Node.open(options, program::newDefaultMachine);
        if (options.restore().isPresent() && options.expect() > 0 && isElectedToRestore(node)) {
            node = Node.open(options, program::newDefaultMachine);
        }
        groups.createWhileLeader(node);
        return node;
    }

    /**
     * Waits until the nodes have chosen which of them restores the backup. That node stops, and has to be opened again, so no bean
     * may get the node earlier.
     */
    private static boolean isElectedToRestore(Node node) throws InterruptedException {
        try {
            while (node.status().role() != Role.SHUTDOWN) {
                if (node.status().clusterId() != 0) {
                    return false;
                }
                Thread.sleep(BOOTSTRAP_POLL_MILLIS);
            }
            node.awaitClose();
            return false;
        } catch (HuckException | InterruptedException e) {
            node.close();
            if (String.valueOf(e.getMessage()).startsWith("RESTORING ")) {
                return true;
            }
            throw e;
        }
    }

    @Bean(ClusterConnection.BEAN_NAME)
    ClusterConnection huckConnection(Node node, ServiceGroups groups) {
        return new ClusterConnection(
                group -> group.equals(Groups.DEFAULT)
                        ? node.client()
                        : node.groups().client(group),
                clients -> groups.health(node, isNewNode));
    }

    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    Client huckClient(ClusterConnection connection) {
        return connection.client(Groups.DEFAULT);
    }

    @Bean
    @ConditionalOnMissingBean
    HuckMetrics huckMetrics(Node node) {
        return new HuckMetrics(node);
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    NodeAvailability applicationAvailability(ClusterConnection connection) {
        return new NodeAvailability(connection::health);
    }
}
