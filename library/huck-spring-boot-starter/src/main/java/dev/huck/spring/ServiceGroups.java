package dev.huck.spring;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.GroupInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the groups of the services that are not in the default group. */
final class ServiceGroups {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceGroups.class);
    private static final long MEMBERS_POLL_MILLIS = 100;

    private final List<ServiceDefinition> services;
    private final int replicas;

    ServiceGroups(NodeProgram program, HuckProperties properties) {
        services = program.otherServices();
        replicas = properties.groupReplicas();
    }

    void addKindsTo(Options.Builder options) {
        services.forEach(service -> options.kind(service.group(), service::newMachine));
    }

    void createWhileLeader(Node node) {
        services.forEach(service -> node.whileLeader((client, term) -> createIfMissing(node, service.group())));
    }

    private void createIfMissing(Node node, String group) throws Exception {
        if (find(node, group).isPresent()) {
            return;
        }
        LOG.info(
                "creating the group '{}' once the cluster has {} nodes ({})",
                group,
                replicas,
                HuckProperties.GROUP_REPLICAS);
        while (node.status().members().size() < replicas) {
            Thread.sleep(MEMBERS_POLL_MILLIS);
        }
        node.groups().create(group, group, replicas).toCompletableFuture().get();
    }

    /**
     * Returns the node's health, with a failed check that names the groups that do not serve yet. That check keeps a new node
     * unready. It does not do so after a restart, because a rolling upgrade that adds a service must go on before the group can start.
     */
    Health health(Node node, boolean isNewNode) {
        List<Health.Check> checks = new ArrayList<>(node.health().checks());
        List<String> missing = services.stream()
                .map(ServiceDefinition::group)
                .filter(group -> find(node, group)
                        .filter(info -> info.state() != GroupInfo.State.CREATING)
                        .isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            checks.add(new Health.Check(
                    isNewNode ? "services" : Health.GROUPS, false, "not created yet: " + String.join(", ", missing)));
        }
        return new Health(checks);
    }

    private static Optional<GroupInfo> find(Node node, String group) {
        return node.groups().list().stream()
                .filter(info -> info.name().equals(group))
                .findFirst();
    }
}
