package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Asks a running node for the cluster's health, and at the same time reads from groups as a client of that node. */
final class StatusObserver {
    final SimProcess process;
    final Node node;

    /** The answers to one call of {@link #ask}, as they arrive. */
    static final class Answers {
        final Map<String, Result> reads = new TreeMap<>();
        private final int groups;

        @Nullable
        ClusterHealth health;

        private Answers(int groups) {
            this.groups = groups;
        }

        boolean areComplete() {
            return health != null && reads.size() == groups;
        }
    }

    private StatusObserver(SimProcess process, Node node) {
        this.process = process;
        this.node = node;
    }

    /** Returns null if no node runs on the host. */
    static @Nullable StatusObserver on(SimHost host) {
        SimProcess process = host.process();
        SimNodeHandle handle = process == null || !process.isAlive() ? null : process.node();
        return process == null || handle == null ? null : new StatusObserver(process, handle.node());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the caller notices a missing answer
    Answers ask(List<String> groups) {
        Answers answers = new Answers(groups.size());
        process.run("operator", () -> {
            node.clusterHealth().thenAccept(health -> answers.health = health);
            for (String group : groups) {
                Client client = node.groups().client(group);
                client.send(Consistency.HIGH, Command.of("get", 0)).thenAccept(result -> {
                    answers.reads.put(group, result);
                    client.close();
                });
            }
        });
        return answers;
    }
}
