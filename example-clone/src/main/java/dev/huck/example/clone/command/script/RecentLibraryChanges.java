package dev.huck.example.clone.command.script;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The latest {@code FUNCTION} commands that have changed the libraries. A cluster client sends such a command to every master, and
 * the masters share their libraries, so all but the first find the change already made. Not replicated. Thread-safe.
 */
public final class RecentLibraryChanges {
    private static final int MAX_CHANGES = 1000;

    /** Stands for all libraries. No library has this name. */
    private static final String ALL = "";

    /** The errors for a library that exists already, or no longer. */
    private static final String REPETITION_ERROR = "ERR Library ";

    /** @param masters those of this node's cluster ports that have confirmed the change */
    private record Change(String command, Result reply, Set<Integer> masters) {}

    /** By the name of the library, the oldest first. */
    private final Map<String, Change> changes = new LinkedHashMap<>();

    synchronized void onChanged(String library, Command command, Result reply) {
        changes.remove(ALL);
        changes.remove(library);
        changes.put(library, new Change(digest(command), reply, new HashSet<>()));
        if (changes.size() > MAX_CHANGES) {
            changes.remove(changes.keySet().iterator().next());
        }
    }

    synchronized void onAllChanged(Command command) {
        changes.clear();
        onChanged(ALL, command, new Result.Simple("OK"));
    }

    /** See {@link dev.huck.raft.api.Sharding#replyOfMaster}. */
    public synchronized @Nullable Result replyOfMaster(Command command, @Nullable String error, int master) {
        if (!command.name().equals("function") || (error != null && !error.startsWith(REPETITION_ERROR))) {
            return null;
        }
        String digest = digest(command);
        for (Change change : changes.values()) {
            if (change.command().equals(digest) && change.masters().add(master)) {
                return error == null ? null : change.reply();
            }
        }
        return null;
    }

    private static String digest(Command command) {
        return IntStream.range(0, command.count())
                .mapToObj(i -> ReplicatedScriptCache.name(command.bytes(i)))
                .collect(Collectors.joining());
    }
}
