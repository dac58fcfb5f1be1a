package dev.huck.json;

import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Retired;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.function.Consumer;

/** Creates state machines from an object that holds the state, and an interface or functions for the commands. */
public final class Machines {
    private Machines() {}

    /**
     * Creates a state machine that serves the methods of an interface, to
     * {@linkplain dev.huck.raft.api.Client#as(Class) proxies} and as commands to Redis clients:
     *
     * <pre>{@code
     * public interface Bank {
     *     @Write Receipt transfer(String from, String to, long amount) throws Overdrawn;
     *     @Read long balance(String account);
     * }
     *
     * Machines.of(Bank.class, new Accounts());
     * }</pre>
     *
     * <p>Parameters and results are primitives, {@code String}, {@code UUID}, {@code BigInteger}, {@code BigDecimal},
     * the values of {@code java.time}, enums, and records, arrays, {@code List}, {@code Set}, {@code Collection},
     * {@code Map} and {@code Optional} of these. The implementation gets time, random numbers, messages and timers from
     * {@link CallContext}. Mark later additions with {@link dev.huck.raft.api.Since}. Compile with {@code -parameters},
     * so that help and errors name the parameters.
     *
     * <p>The implementation's fields are the state. Keep data that grows in {@link Table}s. A state without a table
     * is saved as {@link #json} describes. If the implementation is
     * a {@link DiskState}, then so is the state machine, and the implementation saves its state itself. So does a
     * {@link Snapshottable}, whose state is in the heap.
     *
     * @param service the interface, whose methods are marked {@link dev.huck.raft.api.Write} or
     *     {@link dev.huck.raft.api.Read}
     * @param implementation the initial state, a new object for each state machine
     * @param <T> the interface
     * @return the state machine
     * @throws HuckException.StartFailed if a method or the state can't be supported; the message names the method or
     *     field. Also if a write reads a clock, draws random numbers or changes a static field (see {@link Deterministic}), or if another state machine has this implementation; a {@code DiskState} is refused only when a
     *     second state machine opens it
     */
    public static <T> Machine of(Class<T> service, T implementation) {
        if (implementation instanceof DiskState && implementation instanceof RestoreListener) {
            throw new HuckException.StartFailed(
                    "ERR a DiskState can't be a RestoreListener: rebuild its fields in open, rollback, clear and restore",
                    null);
        }
        if (Arrays.stream(implementation.getClass().getDeclaredMethods())
                        .anyMatch(method -> method.isAnnotationPresent(AfterRecovery.class))
                && Arrays.stream(service.getMethods())
                        .noneMatch(method -> method.isAnnotationPresent(AfterRecovery.class))) {
            throw new HuckException.StartFailed(
                    "ERR @AfterRecovery belongs on a method of the interface " + service.getSimpleName(), null);
        }
        try {
            ServiceInterface methods = ServiceInterface.served(service, implementation instanceof DiskState);
            ProgramCheck.check(methods, implementation.getClass());
            return create(methods, service.cast(implementation));
        } catch (IllegalArgumentException e) {
            throw new HuckException.StartFailed("ERR " + e.getMessage(), e);
        }
    }

    private static Machine create(ServiceInterface methods, Object implementation) {
        if (!(implementation instanceof DiskState) && TableFields.hasTables(implementation)) {
            JsonMachine.refuseProxy(implementation);
            return new TableServiceMachine(methods, implementation);
        } else if (methods.methods().stream().anyMatch(ServiceMethod::waits)) {
            throw new IllegalArgumentException("only a service with a Table can have a method that waits");
        } else if (TableFields.instanceFields(implementation.getClass()).anyMatch(Machines::needsTables)) {
            throw new IllegalArgumentException(
                    "a DiskState can't have a Table, and only a class with a Table can have a @Retired field");
        } else if (implementation instanceof DiskState store) {
            return new DiskServiceMachine(methods, store);
        }
        return implementation instanceof Snapshottable state
                ? new SnapshottableServiceMachine(methods, state)
                : new JsonServiceMachine(methods, implementation);
    }

    private static boolean needsTables(Field field) {
        return field.isAnnotationPresent(Retired.class) || TableFields.isTableOrIndex(field.getType());
    }

    /**
     * Creates a state machine for small data. Its snapshots are written as JSON, and commands wait while a snapshot is
     * written:
     *
     * <pre>{@code
     * final class Tickets {
     *     long last;
     * }
     *
     * Machines.json(new Tickets(), commands -> commands.write("ticket", (state, context, command) -> ++state.last));
     * }</pre>
     *
     * <p>All fields of the state that are not {@code transient} are saved, including private and final fields; a
     * {@link RestoreListener} rebuilds the others. On the module path,
     * open the state's package to {@code com.fasterxml.jackson.databind}. A restore keeps shared objects,
     * subclasses, sealed types, records as keys, and the kinds and comparators of collections. What it can't keep, such
     * as a cycle, is refused with the field's name: here if the initial state has it, and otherwise by each snapshot,
     * so that the node keeps its log. A
     * {@code HashMap} or {@code HashSet} in a field of the state is replaced by a {@code LinkedHashMap} or
     * {@code LinkedHashSet}, so that all nodes iterate in the same order. Commands must not depend on the iteration
     * order of hash collections that they create.
     *
     * @param state the initial state, a new object for each state machine. It must not be a collection itself: put the
     *     collection into a field
     * @param declare declares the commands
     * @param <S> the state's class
     * @return the state machine
     * @throws HuckException.StartFailed if the state can't be written as JSON and read back, or if another state
     *     machine has this object
     */
    public static <S> Machine json(S state, Consumer<Commands<S>> declare) {
        if (TableFields.hasTables(state)) {
            throw new HuckException.StartFailed("ERR only a typed service can have a Table: use Machines.of", null);
        }
        JsonWrites writes = new JsonWrites(state);
        Commands<S> commands = new Commands<>(state, writes);
        declare.accept(commands);
        long fingerprint = ProgramCheck.check(state.getClass(), commands.handlers());
        return new JsonMachine(state, commands.table(), commands.ticks(), writes, /* newestVersion= */ 1, fingerprint);
    }
}
