package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.InvariantChecker;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Adds subscribers to simulations with all kinds of faults. Once the cluster is quiet, {@code PUBLISH} must count
 * exactly the subscribers that are connected to members.
 */
@Tag("ci")
class SubscriberCountSimulationTest {
    private static final long MILLI = 1_000_000L;
    private static final int RUNS = Integer.getInteger("huck.subscribers.seeds", 12);
    private static final int CHANNELS = 3;

    private @Nullable Simulation simulation;
    private int subscribersChecked;

    @Test
    void quietClusterCountsExactlyTheConnectedSubscribers() {
        for (long seed = 1; seed <= RUNS; seed++) {
            SimulationRunSpec run = SimulationRunSpec.of(seed).withMillis(10_000);
            simulation = new Simulation(run, new RaftNodeFactory(), SubscribingApplication::new, null);
            assertNull(simulation.run().violation(), run.toString());
        }
        assertTrue(subscribersChecked > 2 * RUNS, "only " + subscribersChecked + " subscribers were checked");
    }

    private static final class Client implements SimConnection.ClientEndpoint {
        final SimProcess process;
        final SimConnection connection;
        final boolean[] subscribed = new boolean[CHANNELS];
        final List<SimReply> replies = new ArrayList<>();
        boolean isOpen = true;

        Client(SimWorld world, SimProcess process, int number) {
            this.process = process;
            this.connection = new SimConnection(world, process, this, number, world.random("subscriber " + number));
            connection.connect();
        }

        boolean isConnected() {
            return isOpen && process.isAlive() && process.connections().contains(connection);
        }

        void close() {
            if (isOpen) {
                isOpen = false;
                connection.closeFromClient();
            }
        }

        @Override
        public void replied(SimConnection from, List<SimReply> more) {
            replies.addAll(more);
            if (more.stream().anyMatch(SimReply::isError)) {
                close(); // A starting node may refuse a subscription.
            }
        }

        @Override
        public void closed(SimConnection from) {
            close(); // The simulated node ends the session only when the client has closed its side too.
        }
    }

    /** The usual register workload, together with clients that subscribe, unsubscribe and disconnect. */
    private final class SubscribingApplication implements SimApplication {
        private final SimWorld world;
        private final List<SimHost> hosts;
        private final SimApplication registers;
        private final SimRandom random;
        private final List<Client> clients = new ArrayList<>();
        private boolean isStopped;

        SubscribingApplication(
                SimWorld world, SimulationRunProfile profile, InvariantChecker invariants, List<SimHost> hosts) {
            this.world = world;
            this.hosts = hosts;
            this.registers = new RegisterApplication(world, profile, invariants, hosts);
            this.random = world.random("subscribers");
        }

        private Client connect(SimProcess process) {
            Client client = new Client(world, process, 1_000_000 + clients.size());
            clients.add(client);
            return client;
        }

        private void act() {
            if (isStopped) {
                return;
            }
            List<Client> connected =
                    clients.stream().filter(Client::isConnected).toList();
            SimProcess process = hosts.get(random.nextInt(hosts.size())).process();
            if (connected.size() < 8 && process != null && process.isAlive()) {
                connect(process);
            }
            if (!connected.isEmpty()) {
                Client client = connected.get(random.nextInt(connected.size()));
                int channel = random.nextInt(CHANNELS);
                client.subscribed[channel] = !client.subscribed[channel];
                String name = client.subscribed[channel] ? "subscribe" : "unsubscribe";
                client.connection.send(List.of(Command.of(name, "channel" + channel)), 0);
                if (random.chance(0.1)) {
                    client.close();
                }
            }
            world.scheduleIn(random.exponential(50 * MILLI), SimEvent.EventType.CLIENT, 9_000, this::act);
        }

        private void runFor(long millis) {
            long end = world.now() + millis * MILLI;
            while (world.now() < end && world.step()) {}
        }

        @Override
        public void verify() {
            registers.verify();
            runFor(5_000);
            SimCluster cluster = Objects.requireNonNull(simulation).cluster();
            SimHost leader = cluster.leader();
            ConsensusView core = leader == null ? null : cluster.core(leader);
            if (core != null
                    && core.configuration().protocol() >= 4
                    && cluster.health().isFullyHealthy()) {
                checkCounts(cluster, Objects.requireNonNull(leader.process()));
            }
            clients.forEach(Client::close);
            runFor(3_000);
        }

        private void checkCounts(SimCluster cluster, SimProcess leader) {
            Client publisher = connect(leader);
            for (int channel = 0; channel < CHANNELS; channel++) {
                int expected = 0;
                for (Client client : clients) {
                    boolean counts = client.isConnected() && cluster.isMember(client.process.host());
                    expected += counts && client.subscribed[channel] ? 1 : 0;
                }
                publisher.connection.send(List.of(Command.of("publish", "channel" + channel, "a")), 0);
                runFor(500);
                assertEquals(
                        Integer.toString(expected),
                        publisher.replies.get(channel).text());
                subscribersChecked += expected;
            }
        }

        @Override
        public void start() {
            registers.start();
            act();
        }

        @Override
        public void finish() {
            registers.finish();
            isStopped = true;
        }

        @Override
        public Machine machine(SimProcess process, StateMachineFaultInjector trouble) {
            return registers.machine(process, trouble);
        }

        @Override
        public boolean isUpToDate(SimProcess process) {
            return registers.isUpToDate(process);
        }

        @Override
        public boolean isFinished() {
            return registers.isFinished();
        }

        @Override
        public boolean hangUp(SimRandom choice) {
            return registers.hangUp(choice);
        }

        @Override
        public boolean prepareForDataLoss() {
            return registers.prepareForDataLoss();
        }

        @Override
        public int answeredCount() {
            return registers.answeredCount();
        }
    }
}
