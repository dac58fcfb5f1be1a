package dev.huck.runtime.group;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.redis.RedisHooks;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Tells which commands concern the node or the whole cluster, and so go to the default group whichever group is selected. */
final class NodeCommands {
    private NodeCommands() {}

    /** @param selected a state machine of the selected group's kind; null if the kind is unknown */
    static boolean includes(Command command, @Nullable Machine selected) {
        return switch (command.name()) {
            case "acl", "shutdown", "sentinel", "cluster", "ping", "echo", "time", "version" -> true;
            case "raft" ->
                command.count() > 0 && (command.is(0, "group") || command.is(0, "read") || command.is(0, "release"));
            case "config" ->
                command.count() < 2
                        || selected == null
                        || !RedisHooks.of(selected)
                                .settings()
                                .containsKey(command.string(1).toLowerCase(Locale.ROOT));
            default -> false;
        };
    }
}
