package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.sim.client.PipeliningClient;
import dev.huck.raft.testkit.sim.client.RegisterWorkload;
import dev.huck.raft.testkit.sim.client.RetryingSessionClient;
import dev.huck.raft.testkit.sim.client.StaleReadClient;
import dev.huck.raft.testkit.sim.cluster.InvariantChecker;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/**
 * The simulator's default application: a {@link RegisterMachine} of integer registers, and clients whose every reply is
 * checked.
 */
final class RegisterApplication implements SimApplication {
    private final StateMachineSafetyCheck applied;
    private final RegisterWorkload workload;
    private final List<PipeliningClient> clients = new ArrayList<>();
    private final List<RetryingSessionClient> sessionClients = new ArrayList<>();
    private final List<StaleReadClient> readers = new ArrayList<>();

    RegisterApplication(
            SimWorld world, SimulationRunProfile profile, InvariantChecker invariants, List<SimHost> hosts) {
        this.applied = invariants.applied();
        this.workload = new RegisterWorkload(world, profile, applied);
        for (int i = 0; i < profile.clients; i++) {
            clients.add(new PipeliningClient(world, hosts, workload, profile, i + 1));
        }
        for (int i = 0; i < profile.sessions.clients(); i++) {
            sessionClients.add(new RetryingSessionClient(world, hosts, workload, profile, i + 1));
        }
        for (int i = 0; i < profile.readers; i++) {
            readers.add(new StaleReadClient(world, hosts, workload, i + 1));
        }
    }

    @Override
    public Machine machine(SimProcess process, StateMachineFaultInjector trouble) {
        return new RegisterMachine(applied, trouble, process.host().machineMax());
    }

    @Override
    public boolean isUpToDate(SimProcess process) {
        return process.machineAs(RegisterMachine.class)
                .filter(machine -> machine.applied() == applied.size())
                .isPresent();
    }

    @Override
    public void start() {
        clients.forEach(PipeliningClient::start);
        sessionClients.forEach(RetryingSessionClient::start);
        readers.forEach(StaleReadClient::start);
    }

    @Override
    public void finish() {
        clients.forEach(PipeliningClient::finish);
        sessionClients.forEach(RetryingSessionClient::finish);
        readers.forEach(StaleReadClient::finish);
    }

    @Override
    public boolean isFinished() {
        return clients.stream().allMatch(PipeliningClient::isFinished)
                && sessionClients.stream().allMatch(RetryingSessionClient::isFinished);
    }

    @Override
    public boolean hangUp(SimRandom random) {
        return clients.get(random.nextInt(clients.size())).hangUp();
    }

    @Override
    public void verify() {
        workload.verify();
    }

    @Override
    public boolean prepareForDataLoss() {
        workload.verify();
        workload.close();
        return true;
    }

    @Override
    public int answeredCount() {
        return workload.done();
    }
}
