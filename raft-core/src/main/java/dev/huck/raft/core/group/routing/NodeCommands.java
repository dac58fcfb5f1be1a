package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.core.server.connection.ClientHandler;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Tells which commands concern the node or the whole cluster, and so go to the default group whichever group is selected. */
final class NodeCommands {
    private NodeCommands() {}

    /** @param selected a state machine of the selected group's kind; null if the kind is unknown */
    static boolean includes(Command command, @Nullable Machine selected) {
        return switch (command.name()) {
            case "acl", "shutdown", "sentinel", "cluster", "ping", "echo", "time", "version" -> true;
            case "raft" -> command.count() > 0 && (command.is(0, "group") || command.is(0, "read"));
            case "config" ->
                command.count() < 2
                        || selected == null
                        || !selected.settings().containsKey(command.string(1).toLowerCase(Locale.ROOT));
            default -> false;
        };
    }

    static boolean isSelection(Command command) {
        return command.count() == 3 && command.name().equals("raft") && command.is(0, "group") && command.is(1, "use");
    }

    /**
     * Returns the name of the group that a command selects; null for any other command.
     *
     * @param home the default group's handler, which knows the state machine's own words for selecting a group
     */
    static @Nullable String selectedGroup(Command command, ClientHandler home) {
        UnaryOperator<Command> translation = home.context().commands().groupCommand(command.name());
        try {
            Command builtIn = translation == null ? command : translation.apply(command);
            return isSelection(builtIn) ? builtIn.string(2) : null;
        } catch (RuntimeException invalid) {
            return null; // The handler reports the error.
        }
    }
}
