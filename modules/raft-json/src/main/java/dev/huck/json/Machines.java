package dev.huck.json;

import dev.huck.raft.api.Machine;
import java.util.function.Consumer;

/** Creates state machines from an object that holds the state, and functions for the commands. */
public final class Machines {
    private Machines() {}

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
     * <p>All fields of the state that are not {@code transient} are saved, including private fields. On the module
     * path, open the state's package to {@code com.fasterxml.jackson.databind}. A restore keeps shared objects,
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
     * @throws dev.huck.raft.api.HuckException.StartFailed if the state can't be written as JSON and read back
     */
    public static <S> Machine json(S state, Consumer<Commands<S>> declare) {
        Commands<S> commands = new Commands<>(state);
        declare.accept(commands);
        return new JsonMachine(state, commands.table(), commands.ticks());
    }
}
