package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.testkit.check.ConnectionOrderCheck;
import dev.huck.raft.testkit.check.ExactlyOnceCheck;
import dev.huck.raft.testkit.check.RealTimeOrderCheck;
import dev.huck.raft.testkit.check.ReplyValueCheck;
import dev.huck.raft.testkit.check.SimClientOperation;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.check.SimClientOperation.OperationType;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.check.WriteOutcomeCheck;
import dev.huck.raft.testkit.linear.Linearizability;
import dev.huck.raft.testkit.linear.Linearizability.Verdict;
import dev.huck.raft.testkit.linear.Model;
import dev.huck.raft.testkit.linear.Operation;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The clients' workload on the integer registers of a run: creates the commands, records their outcomes, and checks
 * them.
 */
public final class RegisterWorkload {
    private static final long SEARCH_STEPS = 200_000;
    private static final Pattern REFUSAL = Pattern.compile("(TRY|CLUSTERDOWN|BUSY|MACHINE|NOTFOUND|ERR not done:) ");

    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final SimRandom random;
    private final StateMachineSafetyCheck applied;
    private final RealTimeOrderCheck realTime;
    private final List<SimClientOperation> operations = new ArrayList<>();
    private final List<List<SimClientOperation>> sessions = new ArrayList<>();
    private int done;
    private final WorkloadNumbers numbers;
    private final int tag;
    private boolean closed;

    public RegisterWorkload(SimWorld world, SimulationRunProfile profile, StateMachineSafetyCheck applied) {
        this(world, profile, applied, new WorkloadNumbers(), 0);
    }

    /** @param tag with which the state machines of this workload's group reply */
    RegisterWorkload(
            SimWorld world,
            SimulationRunProfile profile,
            StateMachineSafetyCheck applied,
            WorkloadNumbers numbers,
            int tag) {
        this.numbers = numbers;
        this.tag = tag;
        this.world = world;
        this.profile = profile;
        this.applied = applied;
        this.random = world.random("workload");
        this.realTime = new RealTimeOrderCheck(world::violated);
    }

    int newConnection() {
        return numbers.nextConnection();
    }

    /** Number of answered operations that took effect. */
    public int done() {
        return done;
    }

    /** Creates and records a client's next operation, which the caller must then send. */
    SimClientOperation next(int connection, @Nullable ReadConsistencySettings reading) {
        if (random.chance(profile.reads)) {
            ReadConsistencySettings how =
                    reading == null ? new ReadConsistencySettings(profile.consistency, -1, 0) : reading;
            return get(connection, how, random.nextInt(RegisterMachine.KEYS));
        }
        // Counters, registers and lists use different keys, which keeps each history simple.
        int kind = random.nextInt(3);
        int key = kind + 3 * random.nextInt(RegisterMachine.KEYS / 3);
        if (kind == 1 && random.chance(3 * profile.rate(SimFaultKind.MACHINE_EXCEPTION))) {
            profile.happened(SimFaultKind.MACHINE_EXCEPTION);
            return next(connection, random.nextBoolean() ? OperationType.DENY : OperationType.BREAK, key);
        }
        return next(
                connection, kind == 0 ? OperationType.SET : kind == 1 ? OperationType.INCR : OperationType.APPEND, key);
    }

    /** Returns the number of padding bytes to add to a command. */
    int padding() {
        return profile.happens(random, SimFaultKind.LARGE_COMMAND) ? 1 + random.nextInt(20_000) : 0;
    }

    /** Creates and records a write, which the caller must then send. */
    SimClientOperation nextWrite(int connection) {
        return next(connection, OperationType.SET, 0);
    }

    /** Creates and records a write with the client's own random generator; the caller must then send the write. */
    SimClientOperation nextWriteOfAnyKind(int connection, SimRandom own) {
        int kind = own.nextInt(3);
        int key = kind + 3 * own.nextInt(RegisterMachine.KEYS / 3);
        return next(
                connection, kind == 0 ? OperationType.SET : kind == 1 ? OperationType.INCR : OperationType.APPEND, key);
    }

    /** Creates and records a read with the client's own random generator; the caller must then send the read. */
    SimClientOperation nextRead(int connection, ReadConsistencySettings reading, SimRandom own) {
        return get(connection, reading, own.nextInt(RegisterMachine.KEYS));
    }

    /** Registers a client session's writes, in the order of their sequence numbers, for the final check. */
    void session(List<SimClientOperation> numbered) {
        sessions.add(numbered);
    }

    private SimClientOperation next(int connection, OperationType kind, int key) {
        return next(connection, kind, key, Consistency.HIGH, realTime.highestSeen());
    }

    private SimClientOperation get(int connection, ReadConsistencySettings reading, int key) {
        Consistency promised = profile.guaranteedConsistency(reading.consistency());
        long since = profile.isDriftWithinBound() ? reading.since(world.now()) : -1;
        long floor = realTime.minPosition(promised, since, reading.minIndex());
        return next(connection, OperationType.GET, key, promised, floor);
    }

    private SimClientOperation next(int connection, OperationType kind, int key, Consistency consistency, long floor) {
        SimClientOperation operation =
                new SimClientOperation(numbers.nextOperation(), connection, kind, key, world.now(), consistency, floor);
        operations.add(operation);
        return operation;
    }

    /** Records an operation that was sent earlier, when its group was not known yet. */
    SimClientOperation adopt(SimClientOperation sent) {
        long floor = sent.consistency == Consistency.LOW ? 0 : realTime.minPosition(Consistency.LOW, sent.invoked, 0);
        // The connection may have gone on at another replica, while the first replica still had this write.
        boolean isUnordered = tag != 0 && sent.outcome == OperationOutcome.UNKNOWN;
        int connection = isUnordered ? newConnection() : sent.connection;
        SimClientOperation operation =
                new SimClientOperation(sent.id, connection, sent.kind, sent.key, sent.invoked, sent.consistency, floor);
        operation.outcome = sent.outcome;
        operations.add(operation);
        return operation;
    }

    /** Whether a write has taken effect in this workload's group. */
    boolean hasApplied(SimClientOperation operation) {
        return applied.positionOf(operation.id) != 0;
    }

    /** Returns the highest log position that any client has seen. */
    long highestSeen() {
        return realTime.highestSeen();
    }

    /** Records and checks the reply to an operation. */
    void answered(SimClientOperation operation, SimReply reply) {
        operation.returned = world.now();
        if (reply.bytes() != null && reply.bytes().length == 16) {
            java.nio.ByteBuffer in = java.nio.ByteBuffer.wrap(reply.bytes());
            long position = in.getLong();
            if (position < 0) {
                // The state machine's memory was corrupted. {@code StateMachineCorruptionFault} decides which wrong
                // results are allowed.
                operation.outcome = OperationOutcome.UNKNOWN;
                return;
            }
            if (position >>> RegisterMachine.TAG_SHIFT != tag) {
                world.violated("no reply from another group", operation + " is answered by another group");
            }
            operation.position = position & ((1L << RegisterMachine.TAG_SHIFT) - 1);
            operation.value = in.getLong();
            operation.outcome = OperationOutcome.DONE;
            done++;
            if (!closed) {
                realTime.answered(operation);
            }
            return;
        }
        operation.outcome = outcome(operation, reply.text() == null ? "" : reply.text());
    }

    /** Returns what an error says about its operation. */
    OperationOutcome outcome(SimClientOperation operation, String text) {
        boolean denied = operation.kind == OperationType.DENY && text.equals("DENIED always");
        boolean broken = operation.kind == OperationType.BREAK && text.startsWith("ERR internal error at index ");
        if (denied || broken) {
            done++;
            return OperationOutcome.FAILED;
        }
        if (REFUSAL.matcher(text).lookingAt()) {
            return OperationOutcome.REFUSED;
        }
        if (!text.startsWith("UNKNOWN ")) {
            world.violated("answers", operation + " is answered '" + text + "'");
        }
        return OperationOutcome.UNKNOWN;
    }

    /** Stops checking replies. */
    public void close() {
        closed = true;
    }

    /** Checks the whole history once all clients have finished. */
    public void verify() {
        if (closed) {
            return;
        }
        operations.sort(Comparator.comparingLong(operation -> operation.id));
        new WriteOutcomeCheck(world::violated, applied).check(operations);
        new ConnectionOrderCheck(world::violated, applied).check(operations);
        new ReplyValueCheck(world::violated, applied).check(operations);
        sessions.forEach(new ExactlyOnceCheck(world::violated, applied)::check);
        for (int key = 0; key < RegisterMachine.KEYS; key++) {
            verify(key);
        }
    }

    private void verify(int key) {
        List<Operation<SimClientOperation, Long>> history = new ArrayList<>();
        List<Operation<SimClientOperation, Long>> order = new ArrayList<>();
        for (SimClientOperation operation : operations) {
            boolean isDone = operation.outcome == OperationOutcome.DONE;
            boolean counts = operation.isWrite()
                    ? operation.outcome != OperationOutcome.REFUSED
                    : isDone && operation.consistency != Consistency.LOW;
            if (operation.key != key || !counts) {
                continue;
            }
            Operation<SimClientOperation, Long> seen = new Operation<>(
                    operation.invoked,
                    isDone ? operation.returned : Long.MAX_VALUE,
                    operation,
                    isDone ? operation.value : null);
            history.add(seen);
            if (isDone || logPosition(seen) > 0) {
                order.add(seen);
            }
        }
        // The order in the log nearly always proves linearizability; otherwise a search is needed.
        order.sort(Comparator.<Operation<SimClientOperation, Long>>comparingLong(this::logPosition)
                .thenComparing(seen -> !seen.input().isWrite()));
        RegisterModel model = new RegisterModel();
        if (!Linearizability.isProvenBy(order, model)
                && Linearizability.check(history, model, SEARCH_STEPS) == Verdict.NOT_LINEARIZABLE) {
            world.violated("linearizability", "the history of key " + key + " is not linearizable");
        }
    }

    /** Returns the log position at which an operation took effect; 0 if it had no effect. */
    private long logPosition(Operation<SimClientOperation, Long> seen) {
        SimClientOperation operation = seen.input();
        return operation.isWrite() ? applied.positionOf(operation.id) : operation.position;
    }

    /** The sequential model of one key's integer value. */
    private static final class RegisterModel implements Model<Long, SimClientOperation, Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public @Nullable Long step(Long state, SimClientOperation input, @Nullable Long output) {
            long after = input.kind.apply(state, input.id);
            return output == null || output == after ? (Long) after : null;
        }
    }
}
