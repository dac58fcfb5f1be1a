package dev.huck.coordination.lock;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Makes one command enough to acquire a lock: if it names no session, it gets one of its own. The client's node chooses
 * the id, because the command has to find the session again after it has waited.
 */
final class OwnSession {
    /** By their full names. Filled before the first command arrives. */
    private final Map<String, Kind> acquiring = new HashMap<>();

    private final Supplier<UUID> ids;

    OwnSession(Supplier<UUID> ids) {
        this.ids = ids;
    }

    /** Adds a subcommand that acquires something, such as {@code lock|acquire}. */
    void add(String name, Kind kind) {
        acquiring.put(name, kind);
    }

    /** @return the command itself if it needs nothing, or is invalid */
    Command complete(Caller caller, Command command) {
        if (command.count() == 0) {
            return command;
        }
        Kind kind = acquiring.get(command.name() + "|" + command.string(0).toLowerCase(Locale.ROOT));
        if (kind == null || command.count() < Demand.fixed(kind)) {
            return command;
        }
        boolean hasLabel = false;
        for (int at = Demand.fixed(kind); at < command.count(); at++) {
            if (command.is(at, "SESSION") || command.is(at, "OWN")) {
                return command;
            }
            hasLabel |= command.is(at, "LABEL");
        }
        List<Object> words = new ArrayList<>();
        for (int at = 0; at < command.count(); at++) {
            words.add(command.bytes(at));
        }
        // Before the client's own options, of which the last may lack its value.
        words.addAll(Demand.fixed(kind), List.of("OWN", ids.get()));
        if (!hasLabel) {
            String client = caller.name().isEmpty() ? caller.remote() : caller.name();
            words.addAll(Demand.fixed(kind), List.of("LABEL", client));
        }
        return Command.of(command.typedName(), words.toArray());
    }
}
