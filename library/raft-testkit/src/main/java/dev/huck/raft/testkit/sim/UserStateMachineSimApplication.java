package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.check.DeterminismCheck;
import dev.huck.raft.testkit.sim.client.BlockingQueueHistoryChecker;
import dev.huck.raft.testkit.sim.client.ListAppendHistoryChecker;
import dev.huck.raft.testkit.sim.client.UserCommandSimClient;
import dev.huck.raft.testkit.sim.client.UserProgramSimClient;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.machine.AppendOnlyListMachine;
import dev.huck.raft.testkit.sim.machine.BlockingQueueMachine;
import dev.huck.raft.testkit.sim.machine.CrashableStore;
import dev.huck.raft.testkit.sim.machine.DeterminismCheckingMachine;
import dev.huck.raft.testkit.sim.machine.RestoreCheck;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector;
import dev.huck.raft.testkit.sim.machine.UserStores;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The application of a {@code Storm} test: a user's state machine, and clients that send the user's commands. The
 * replicas are compared with each other.
 */
class UserStateMachineSimApplication implements SimApplication {
    private final UserStateMachineSimSetup storm;
    private final DeterminismCheck agreement;
    private final RestoreCheck restores;
    private final List<UserCommandSimClient> clients = new ArrayList<>();
    private final List<UserProgramSimClient> programs = new ArrayList<>();
    private final List<SimHost> hosts;
    private final Runnable judge;
    private final UserStores stores;

    UserStateMachineSimApplication(
            UserStateMachineSimSetup storm, SimWorld world, SimulationRunProfile profile, List<SimHost> hosts) {
        this(storm, world, profile, hosts, UserCommandSimClient.CommandHistory.NONE, () -> {});
    }

    private UserStateMachineSimApplication(
            UserStateMachineSimSetup storm,
            SimWorld world,
            SimulationRunProfile profile,
            List<SimHost> hosts,
            UserCommandSimClient.CommandHistory history,
            Runnable judge) {
        this.storm = storm;
        this.agreement = new DeterminismCheck(world::violated);
        this.restores = new RestoreCheck(storm.notCompared());
        this.hosts = hosts;
        this.judge = judge;
        this.stores = new UserStores(world, storm.comparesStates());
        Function<? super RandomGenerator, Command> commands = storm.commands();
        for (int i = 1; commands != null && i <= profile.clients; i++) {
            clients.add(new UserCommandSimClient(world, hosts, profile, commands, i, history));
        }
        for (StormProgram program : storm.programs().apply(world.random("programs"))) {
            programs.add(new UserProgramSimClient(world, hosts, profile, program, 10 + programs.size()));
        }
    }

    /** Creates the simulator's own application of append-only lists, whose client history is checked as well. */
    static UserStateMachineSimApplication ofLists(SimWorld world, SimulationRunProfile profile, List<SimHost> hosts) {
        ListAppendHistoryChecker history =
                new ListAppendHistoryChecker(world::violated, profile.guaranteedConsistency(profile.consistency));
        UserStateMachineSimSetup lists =
                new UserStateMachineSimSetup(AppendOnlyListMachine::new, AppendOnlyListMachine::command, 64, true);
        return new UserStateMachineSimApplication(lists, world, profile, hosts, history, history::verify);
    }

    /** Creates the simulator's own application of queues, which have expiring elements and blocking commands. */
    static UserStateMachineSimApplication ofQueues(SimWorld world, SimulationRunProfile profile, List<SimHost> hosts) {
        BlockingQueueHistoryChecker history = new BlockingQueueHistoryChecker(
                world::violated, profile.guaranteedConsistency(profile.consistency) != Consistency.LOW);
        UserStateMachineSimSetup queues =
                new UserStateMachineSimSetup(BlockingQueueMachine::new, BlockingQueueMachine::command, 64, true);
        return new UserStateMachineSimApplication(
                queues, world, profile, hosts, history, () -> history.verify(left(hosts)));
    }

    /** Returns the elements left in the queues of the replica that has applied the most commands. */
    private static Set<String> left(List<SimHost> hosts) {
        long newest = -1;
        Set<String> left = Set.of();
        for (SimHost host : hosts) {
            DeterminismCheckingMachine machine = runningMachine(host);
            if (machine != null && machine.position() > newest) {
                newest = machine.position();
                left = machine.capability(BlockingQueueMachine.class)
                        .orElseThrow()
                        .elements();
            }
        }
        return left;
    }

    private static @Nullable DeterminismCheckingMachine runningMachine(SimHost host) {
        SimProcess process = host.process();
        return process != null && process.isAlive()
                ? process.machineAs(DeterminismCheckingMachine.class).orElse(null)
                : null;
    }

    @Override
    public Machine machine(SimProcess process, StateMachineFaultInjector trouble) {
        String who = "n" + (process.host().number() + 1);
        Supplier<? extends Machine> machines = storm.machinesOf(process.host());
        return new DeterminismCheckingMachine(
                who, machines, agreement, restores, trouble, storm.comparesStates() ? storm.stateEvery() : 0);
    }

    @Override
    public @Nullable CrashableStore store(SimProcess process, Machine machine) {
        return machine.capability(DiskState.class)
                .map(state -> stores.create(
                        process,
                        machine.capability(DeterminismCheckingMachine.class).orElseThrow(),
                        state))
                .orElse(null);
    }

    @Override
    public void closeStores() {
        stores.close(agreement.last());
    }

    @Override
    public boolean isUpToDate(SimProcess process) {
        return process.machineAs(DeterminismCheckingMachine.class)
                .filter(machine -> machine.position() == agreement.last())
                .isPresent();
    }

    @Override
    public void start() {
        clients.forEach(UserCommandSimClient::start);
        programs.forEach(UserProgramSimClient::start);
    }

    @Override
    public void finish() {
        clients.forEach(UserCommandSimClient::finish);
        programs.forEach(UserProgramSimClient::finish);
    }

    @Override
    public boolean isFinished() {
        return clients.stream().allMatch(UserCommandSimClient::isFinished)
                && programs.stream().allMatch(UserProgramSimClient::isFinished);
    }

    @Override
    public boolean hangUp(SimRandom random) {
        int one = random.nextInt(clients.size() + programs.size());
        return one < clients.size()
                ? clients.get(one).hangUp()
                : programs.get(one - clients.size()).hangUp(random);
    }

    /**
     * Disconnects all clients, including blocked ones, and compares the replicas. All running nodes have applied the
     * whole log, so their states must be equal.
     */
    @Override
    public void verify() {
        clients.forEach(UserCommandSimClient::hangUp);
        programs.forEach(UserProgramSimClient::disconnectAll);
        for (SimHost host : hosts) {
            DeterminismCheckingMachine machine = runningMachine(host);
            if (storm.comparesStates() && machine != null && machine.position() == agreement.last()) {
                machine.compareState();
            }
        }
        judge.run();
    }

    /** Returns false, because replicas would later be compared with the results of lost entries. */
    @Override
    public boolean prepareForDataLoss() {
        return false;
    }

    @Override
    public int answeredCount() {
        return clients.stream().mapToInt(UserCommandSimClient::answeredCount).sum()
                + programs.stream()
                        .mapToInt(UserProgramSimClient::answeredCount)
                        .sum();
    }
}
