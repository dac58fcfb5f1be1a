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
 * Adds an implicit session to an acquire command that names no session, so that one command is enough to acquire a
 * lock. The client's node chooses the session id, because the command must find its session again after it has been
 * blocked.
 */
final class ImplicitLockSessionAssigner {
    /** The acquire commands by their full names. Filled before the first command arrives. */
    private final Map<String, SynchronizationPrimitiveKind> kindsByCommand = new HashMap<>();

    private final Supplier<UUID> ids;

    ImplicitLockSessionAssigner(Supplier<UUID> ids) {
        this.ids = ids;
    }

    /** Registers a subcommand that acquires something, such as {@code lock|acquire}. */
    void add(String name, SynchronizationPrimitiveKind kind) {
        kindsByCommand.put(name, kind);
    }

    /** Returns the command with an implicit session added; unchanged if it needs none or is invalid. */
    Command complete(Caller caller, Command command) {
        if (command.count() == 0) {
            return command;
        }
        SynchronizationPrimitiveKind kind =
                kindsByCommand.get(command.name() + "|" + command.string(0).toLowerCase(Locale.ROOT));
        if (kind == null || command.count() < LockAcquireRequest.fixedArgumentCount(kind)) {
            return command;
        }
        boolean hasLabel = false;
        for (int at = LockAcquireRequest.fixedArgumentCount(kind); at < command.count(); at++) {
            if (command.is(at, "SESSION") || command.is(at, "OWN")) {
                return command;
            }
            hasLabel |= command.is(at, "LABEL");
        }
        List<Object> words = new ArrayList<>();
        for (int at = 0; at < command.count(); at++) {
            words.add(command.bytes(at));
        }
        // Insert before the client's options, because the last of those may lack its value.
        words.addAll(LockAcquireRequest.fixedArgumentCount(kind), List.of("OWN", ids.get()));
        if (!hasLabel) {
            String client = caller.name().isEmpty() ? caller.remote() : caller.name();
            words.addAll(LockAcquireRequest.fixedArgumentCount(kind), List.of("LABEL", client));
        }
        return Command.of(command.typedName(), words.toArray());
    }
}
