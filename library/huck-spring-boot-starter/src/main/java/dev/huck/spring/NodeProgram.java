package dev.huck.spring;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** What the application's beans contribute to a node: state machines, leader tasks and options. */
final class NodeProgram {
    private final ServiceDefinition defaultService;
    private final List<ServiceDefinition> otherServices;
    private final LeaderTaskRunner tasks;
    private final List<HuckOptionsCustomizer> customizers;

    NodeProgram(
            ServiceRegistry registry,
            LeaderTaskRunner tasks,
            ObjectProvider<HuckOptionsCustomizer> customizers,
            ConfigurableListableBeanFactory beans) {
        Map<String, ServiceDefinition> services = new TreeMap<>(registry.services());
        services.values().forEach(service -> ReplicatedStateCheck.check(service, beans));
        ServiceDefinition found = services.remove(Groups.DEFAULT);
        if (found == null) {
            throw new InvalidSetupException(
                    "A node needs a service for the default group. Mark one class @HuckService, without"
                            + " a group, and let component scanning or @Import find that class.");
        }
        this.defaultService = found;
        this.otherServices = List.copyOf(services.values());
        this.tasks = tasks;
        this.customizers = customizers.orderedStream().toList();
    }

    Machine newDefaultMachine() {
        return defaultService.newMachine();
    }

    /** Returns the services of the groups other than the default group. */
    List<ServiceDefinition> otherServices() {
        return otherServices;
    }

    /** Adds the leader tasks, and applies the customizers. */
    void customize(Options.Builder options) {
        tasks.addTo(options);
        customizers.forEach(customizer -> customizer.customize(options));
    }
}
