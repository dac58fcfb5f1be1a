package dev.huck.json;

import dev.huck.raft.api.Machine;
import java.util.function.Consumer;

/** Creates state machines from an object that holds the state, and functions for the commands. */
public final class Machines {
    private Machines() {}

    /**
     * Creates a machine for small data, whose snapshots are written as JSON while commands wait:
     *
     * <pre>{@code
     * final class Tickets {
     *     long last;
     * }
     *
     * Machines.json(new Tickets(), commands -> commands.write("ticket", (state, context, command) -> ++state.last));
     * }</pre>
     *
     * <p>All fields of the state that are not {@code transient} are saved, also private ones. On the module path, open
     * the state's package to {@code com.fasterxml.jackson.databind}. Declare nested collections by their class
     * ({@code Map<String, TreeSet<String>>}), because a restored node creates what is declared.
     * A {@code HashMap} or {@code HashSet} in a field of the state is replaced by a {@code LinkedHashMap} or
     * {@code LinkedHashSet}, so that all nodes have the same order. Commands must not create others whose order counts.
     *
     * @param state the initial state; a new object for each machine. Not a collection itself, but a class with one
     * @param declare declares the commands
     * @param <S> the state's class
     * @return the machine
     * @throws dev.huck.raft.api.HuckException.StartFailed if the state can't be written as JSON and read back
     */
    public static <S> Machine json(S state, Consumer<Commands<S>> declare) {
        Commands<S> commands = new Commands<>(state);
        declare.accept(commands);
        return new JsonMachine(state, commands.table(), commands.ticks());
    }
}
