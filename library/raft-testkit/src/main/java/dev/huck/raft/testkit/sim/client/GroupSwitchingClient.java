package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.testkit.check.SimClientOperation;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that connects to any node, and pipelines commands for several groups on one connection. It does not wait
 * for the reply to {@code RAFT GROUP USE}, and never retries a command.
 */
public final class GroupSwitchingClient extends ReconnectingClient {
    private static final long REPLY_TIMEOUT_NANOS = 4_000 * MILLI;
    private static final int MAX_OUTSTANDING = 24;
    private static final double SWITCH_RATE = 0.12;
    private static final Pattern FAILED_SELECTION = Pattern.compile("(NOTFOUND|CLUSTERDOWN|BUSY) ");

    private final GroupWorkload workload;
    private final SimulationRunProfile profile;
    private final Supplier<List<String>> names;
    private final ObjIntConsumer<String> onDone;
    private final Deque<Sent> outstanding = new ArrayDeque<>();
    private int connectionNumber;
    /** The selected group, according to the replies so far. */
    private String selected = Groups.DEFAULT;

    /** The group of the last selection, if that was refused. */
    private @Nullable String refused;
    /** The groups in which a last write must still succeed; null before {@link #finish}. */
    private @Nullable List<String> remaining;

    /** An operation, or else the selection of a group. */
    private record Sent(@Nullable SimClientOperation operation, String group, long at) {}

    /**
     * @param names returns the names of the groups to use, which need not exist
     * @param onDone gets the group and the node's number for each operation that has succeeded
     */
    public GroupSwitchingClient(
            SimWorld world,
            List<SimHost> hosts,
            GroupWorkload workload,
            SimulationRunProfile profile,
            int number,
            Supplier<List<String>> names,
            ObjIntConsumer<String> onDone) {
        super(world, hosts, "client " + number, number, world.random("client " + number));
        this.workload = workload;
        this.profile = profile;
        this.names = names;
        this.onDone = onDone;
    }

    /** Makes the client send only one last write to each of the given groups, which must succeed. */
    public void finish(List<String> groups) {
        remaining = new ArrayList<>(groups);
    }

    public boolean isFinished() {
        return remaining != null && remaining.isEmpty() && outstanding.isEmpty();
    }

    /** Disconnects without waiting for replies; the client later reconnects to a random node. */
    public boolean hangUp() {
        return disconnect();
    }

    @Override
    int newConnectionNumber() {
        connectionNumber = workload.newConnection();
        return connectionNumber;
    }

    @Override
    void act() {
        if (isFinished()) {
            disconnect();
            return;
        }
        Sent oldest = outstanding.peek();
        if (oldest != null && world.now() - oldest.at > REPLY_TIMEOUT_NANOS) {
            world.trace(-1, name + " gives up on " + oldest);
            disconnect();
        }
        SimConnection open = ensureConnected();
        List<Command> commands = new ArrayList<>();
        List<String> last = remaining;
        if (open != null && last == null && outstanding.size() < MAX_OUTSTANDING) {
            for (int left = 1 + random.nextInt(profile.pipeline); left > 0; left--) {
                boolean isIdleInDefault = selected.equals(Groups.DEFAULT) && outstanding.isEmpty();
                if (random.chance(isIdleInDefault ? 0.7 : SWITCH_RATE)) {
                    commands.add(select(random.pick(names.get())));
                }
                commands.add(operation(true));
            }
        } else if (open != null && last != null && outstanding.isEmpty()) {
            for (String group : last) {
                commands.add(select(group));
                commands.add(operation(false));
            }
        }
        if (open != null && !commands.isEmpty()) {
            open.send(commands, commands.size());
        }
        schedule(MILLI + random.exponential(last == null ? profile.thinkNanos : 50 * MILLI));
    }

    private Command select(String group) {
        outstanding.add(new Sent(null, group, world.now()));
        world.trace(-1, name + " sends to n" + node() + " USE " + group);
        return Command.of("raft", "group", "use", group);
    }

    private Command operation(boolean mayRead) {
        SimClientOperation operation = workload.next(connectionNumber, mayRead);
        outstanding.add(new Sent(operation, "", world.now()));
        if (world.isTraced()) {
            world.trace(-1, name + " sends to n" + node() + " " + operation);
        }
        return RegisterMachine.command(operation.kind, operation.key, operation.id, workload.padding());
    }

    @Override
    public void replied(SimConnection from, List<SimReply> replies) {
        if (from != connection()) {
            return;
        }
        String refusal = null;
        for (SimReply reply : replies) {
            Sent sent = outstanding.poll();
            if (sent == null) {
                world.violated("answers", name + " gets an unexpected extra reply: " + reply);
                return;
            }
            if (world.isTraced()) {
                String what = sent.operation == null ? "USE " + sent.group : "#" + sent.operation.id;
                world.trace(-1, name + " learns of " + what + ": " + (reply.text() == null ? "done" : reply.text()));
            }
            if (sent.operation != null) {
                answered(sent.operation, reply);
            } else if ("OK".equals(reply.text())) {
                selected = sent.group;
                refused = null;
            } else if (FAILED_SELECTION.matcher(String.valueOf(reply.text())).lookingAt()) {
                refused = sent.group;
            } else {
                world.violated("answers", "RAFT GROUP USE is answered with " + reply);
            }
            refusal = reply.isError() ? reply.text() : refusal;
        }
        if (refusal != null && outstanding.isEmpty()) {
            if (refusal.startsWith("TRY ")) {
                follow(refusal.substring(4));
            } else if (random.chance(0.3)) {
                disconnect();
            }
        }
    }

    private void answered(SimClientOperation operation, SimReply reply) {
        if (refused == null
                ? String.valueOf(reply.text()).contains("choice of a group")
                : !refused.equals(selected) && !reply.isError()) {
            world.violated("a refused selection stops commands", operation + " is answered with " + reply);
        }
        workload.answered(operation, selected, reply);
        if (operation.outcome == OperationOutcome.DONE) {
            onDone.accept(selected, node());
            if (remaining != null && operation.isWrite()) {
                remaining.remove(selected);
            }
        }
    }

    @Override
    void onDisconnected() {
        Set<String> possible = new HashSet<>(List.of(selected));
        for (Sent sent : outstanding) {
            if (sent.operation == null) {
                possible.add(sent.group);
            } else {
                workload.unanswered(sent.operation, possible);
            }
        }
        outstanding.clear();
        selected = Groups.DEFAULT;
        refused = null;
    }
}
