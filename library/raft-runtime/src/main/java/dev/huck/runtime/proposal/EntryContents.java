package dev.huck.runtime.proposal;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.request.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects what the entry for a list of writes contains. */
final class EntryContents {
    private EntryContents() {}

    static List<Command> commands(List<ClientRequest> requests) {
        List<Command> commands = new ArrayList<>(requests.size());
        for (int i = 0; i < requests.size(); i++) {
            commands.add(command(requests.get(i)));
        }
        return commands;
    }

    static long encodedLength(List<Command> commands) {
        long bytes = 0;
        for (int i = 0; i < commands.size(); i++) {
            bytes += commands.get(i).encodedLength();
        }
        return bytes;
    }

    /** Returns the origins of the writes; empty if no write has an origin. */
    static List<@Nullable CommandOrigin> origins(List<ClientRequest> next) {
        if (!hasOrigins(next)) {
            return List.of();
        }
        List<@Nullable CommandOrigin> origins = new ArrayList<>(next.size());
        next.forEach(write -> origins.add(write.origin()));
        return origins;
    }

    private static boolean hasOrigins(List<ClientRequest> requests) {
        for (int i = 0; i < requests.size(); i++) {
            if (requests.get(i).origin() != null) {
                return true;
            }
        }
        return false;
    }

    static Command command(ClientRequest write) {
        return Objects.requireNonNull(write.command());
    }
}
