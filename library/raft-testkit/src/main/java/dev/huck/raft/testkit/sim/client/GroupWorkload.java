package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Groups;
import dev.huck.raft.testkit.check.SimClientOperation;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.check.SimClientOperation.OperationType;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The clients' workload on the registers of several groups. A client can't know in advance which group will get a command: the
 * selection that precedes the command may fail, and a name may pass to a new group. So an operation joins the history of a
 * group only when a reply, or the group's log, shows that the group has executed the operation.
 */
public final class GroupWorkload {
    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final SimRandom random;
    private final WorkloadNumbers numbers = new WorkloadNumbers();
    /** By tag; the first one is the default group. */
    private final List<History> groups = new ArrayList<>();

    private final List<Sent> writes = new ArrayList<>();

    private record History(String name, RegisterWorkload workload) {}

    /** A write, with the names of the groups that may have been selected when the node read the write. */
    private record Sent(
            SimClientOperation operation,
            Set<String> selected,
            @Nullable History answeredBy) {}

    public GroupWorkload(SimWorld world, SimulationRunProfile profile, StateMachineSafetyCheck defaultGroup) {
        this.world = world;
        this.profile = profile;
        this.random = world.random("group workload");
        add(Groups.DEFAULT, defaultGroup);
    }

    /** Adds a group, whose tag is the number of groups that were added before. */
    public RegisterWorkload add(String name, StateMachineSafetyCheck applied) {
        RegisterWorkload workload = new RegisterWorkload(world, profile, applied, numbers, groups.size());
        groups.add(new History(name, workload));
        return workload;
    }

    /** Stops checking the history of the default group, which is about to lose committed entries. */
    public void closeDefaultGroup() {
        groups.get(0).workload.close();
    }

    int newConnection() {
        return numbers.nextConnection();
    }

    /** Creates an operation, for which the caller must later call {@link #answered} or {@link #unanswered}. */
    SimClientOperation next(int connection, boolean mayRead) {
        boolean isRead = mayRead && random.chance(profile.reads);
        int key = random.nextInt(RegisterMachine.KEYS);
        OperationType kind = isRead
                ? OperationType.GET
                : List.of(OperationType.SET, OperationType.INCR, OperationType.APPEND)
                        .get(key % 3);
        Consistency consistency = isRead ? profile.guaranteedConsistency(profile.consistency) : Consistency.HIGH;
        return new SimClientOperation(numbers.nextOperation(), connection, kind, key, world.now(), consistency, 0);
    }

    int padding() {
        return profile.happens(random, SimFaultKind.LARGE_COMMAND) ? 1 + random.nextInt(20_000) : 0;
    }

    /** Checks a reply, and sets the operation's outcome. */
    void answered(SimClientOperation operation, String selected, SimReply reply) {
        byte[] bytes = reply.bytes();
        History group = null;
        if (bytes == null) {
            operation.outcome = groups.get(0).workload.outcome(operation, String.valueOf(reply.text()));
        } else {
            operation.outcome = OperationOutcome.DONE;
            group = groups.get((int) (ByteBuffer.wrap(bytes).getLong() >>> RegisterMachine.TAG_SHIFT));
            if (!group.name.equals(selected)) {
                world.violated(
                        "no reply from another group",
                        "#" + operation.id + " was sent to " + selected + ", and " + group.name + " replies");
            }
            group.workload.answered(group.workload.adopt(operation), reply);
        }
        if (operation.isWrite()) {
            writes.add(new Sent(operation, Set.of(selected), group));
        }
    }

    /** Records that an operation's connection has ended. */
    void unanswered(SimClientOperation operation, Set<String> selected) {
        operation.outcome = OperationOutcome.UNKNOWN;
        if (operation.isWrite()) {
            writes.add(new Sent(operation, Set.copyOf(selected), null));
        }
    }

    /** Returns the number of answered operations that took effect. */
    public int done() {
        return groups.stream().mapToInt(group -> group.workload.done()).sum();
    }

    /** Checks the histories of all groups, once all clients have finished. */
    public void verify() {
        for (Sent write : writes) {
            List<History> executing = groups.stream()
                    .filter(group -> group.workload.hasApplied(write.operation))
                    .toList();
            for (History group : executing) {
                if (executing.size() > 1 || !write.selected.contains(group.name)) {
                    world.violated(
                            "no command for another group", write.operation + " has taken effect in " + group.name);
                }
                if (write.answeredBy == null) {
                    group.workload.adopt(write.operation);
                }
            }
        }
        groups.forEach(group -> group.workload.verify());
    }
}
