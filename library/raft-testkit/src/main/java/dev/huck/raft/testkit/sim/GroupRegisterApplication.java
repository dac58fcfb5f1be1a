package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.sim.client.GroupSwitchingClient;
import dev.huck.raft.testkit.sim.client.GroupWorkload;
import dev.huck.raft.testkit.sim.client.RegisterWorkload;
import dev.huck.raft.testkit.sim.client.RetryingSessionClient;
import dev.huck.raft.testkit.sim.cluster.InvariantChecker;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.cluster.SimGroup;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The application of the runs with several groups: each group is a {@link RegisterMachine}. Each request to create a group
 * names a kind of its own, through which the group's state machines find the group's checks. Names are reused.
 */
final class GroupRegisterApplication implements SimApplication {
    private static final int MAX_CREATIONS = 12;
    private static final int MAX_SESSION_CLIENTS = 2;

    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final SimCluster cluster;
    private final StateMachineSafetyCheck defaultGroup;
    private final GroupWorkload workload;
    private final List<GroupSwitchingClient> clients = new ArrayList<>();
    /** By the name of their group. */
    private final Map<String, RetryingSessionClient> sessionClients = new TreeMap<>();

    private final List<String> usedNames = new ArrayList<>();
    private int creations;

    GroupRegisterApplication(
            SimWorld world, SimulationRunProfile profile, InvariantChecker invariants, SimCluster cluster) {
        this.world = world;
        this.profile = profile;
        this.cluster = cluster;
        this.defaultGroup = invariants.applied();
        this.workload = new GroupWorkload(world, profile, defaultGroup);
        for (int i = 1; i <= profile.clients; i++) {
            clients.add(
                    new GroupSwitchingClient(world, cluster.hosts(), workload, profile, i, this::names, this::count));
        }
    }

    /** Returns the groups that exist, and the newest name, whose group may not exist yet or any more. */
    private List<String> names() {
        List<String> names = new ArrayList<>(existing());
        if (!usedNames.isEmpty()) {
            names.add(usedNames.get(usedNames.size() - 1));
        }
        return names;
    }

    private List<String> existing() {
        return Stream.concat(
                        Stream.of(Groups.DEFAULT),
                        cluster.groups().directory().stream().map(GroupInfo::name))
                .toList();
    }

    private void count(String group, int node) {
        boolean isLocal = group.equals(Groups.DEFAULT)
                || cluster.hosts().get(node - 1).replicaFolders().names().stream()
                        .anyMatch(folder -> folder.startsWith(group + "."));
        cluster.groups().count(isLocal ? "local commands" : "relayed commands");
    }

    @Override
    public Machine machine(SimProcess process, StateMachineFaultInjector trouble) {
        return new RegisterMachine(defaultGroup, trouble, process.host().machineMax());
    }

    @Override
    public void configure(SimProcess process, Options.Builder options) {
        for (int i = 1; i <= MAX_CREATIONS; i++) {
            int tag = i;
            options.kind(kind(tag), () -> {
                SimGroup group = cluster.groups().withOwnKind(kind(tag));
                return new RegisterMachine(
                        group.applied(),
                        index -> Objects.requireNonNull(group.replicaOn(process.host()))
                                .recordThread(),
                        process.host().machineMax(),
                        tag);
            });
        }
    }

    private static String kind(int tag) {
        return "k" + tag;
    }

    @Override
    public @Nullable NewGroup nextGroup(List<String> existing, SimRandom random) {
        if (creations == MAX_CREATIONS) {
            return null;
        }
        String kind = kind(++creations);
        // A session client could not tell a later group of the same name from its own.
        List<String> reusable = usedNames.stream()
                .filter(name -> !sessionClients.containsKey(name) && (!existing.contains(name) || random.chance(0.1)))
                .toList();
        boolean isReused = !reusable.isEmpty() && random.chance(0.7);
        String name = isReused ? random.pick(reusable) : "g" + creations;
        RegisterWorkload history =
                workload.add(name, cluster.groups().withOwnKind(kind).applied());
        cluster.groups().withOwnKind(kind).onEntriesLost(history::close);
        if (!isReused) {
            usedNames.add(name);
            if (sessionClients.size() < MAX_SESSION_CLIENTS && random.chance(0.4)) {
                RetryingSessionClient client =
                        new RetryingSessionClient(world, cluster.hosts(), history, profile, creations);
                sessionClients.put(name, client);
                client.select(name);
                client.start();
            }
        }
        return new NewGroup(name, kind);
    }

    @Override
    public boolean isUpToDate(SimProcess process) {
        return process.machineAs(RegisterMachine.class)
                .filter(machine -> machine.applied() == defaultGroup.size())
                .isPresent();
    }

    @Override
    public void start() {
        clients.forEach(GroupSwitchingClient::start);
    }

    @Override
    public void finish() {
        List<String> existing = existing();
        clients.forEach(client -> client.finish(existing));
        sessionClients.forEach((name, client) -> {
            if (existing.contains(name)) {
                client.finish();
            } else {
                client.giveUp();
            }
        });
    }

    @Override
    public boolean isFinished() {
        return clients.stream().allMatch(GroupSwitchingClient::isFinished)
                && sessionClients.values().stream().allMatch(RetryingSessionClient::isFinished);
    }

    @Override
    public boolean hangUp(SimRandom random) {
        return random.pick(clients).hangUp();
    }

    @Override
    public void verify() {
        workload.verify();
    }

    @Override
    public boolean prepareForDataLoss() {
        workload.closeDefaultGroup();
        return true;
    }

    @Override
    public boolean mayLoseGroupEntries() {
        return true;
    }

    @Override
    public int answeredCount() {
        return workload.done();
    }
}
