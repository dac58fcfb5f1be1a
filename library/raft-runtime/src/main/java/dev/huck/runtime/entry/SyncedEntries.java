package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import java.util.function.Predicate;

/**
 * Says which log entries a node syncs before it acknowledges them, at every durability. Something outside the log depends on
 * each of them: a quorum, a folder that is created or deleted, another group's log, or a revoked right.
 *
 * <p>Only an entry's first command counts, so that no node has to search the entry. A leader therefore begins a new entry at
 * such a command, and does not compress that entry.
 */
public final class SyncedEntries {
    /** The first argument of the engine commands that change the directory of groups. */
    public static final String DIRECTORY = "directory";

    /** The first argument of the engine commands that change ACL users. */
    public static final String USERS = "users";

    /**
     * A command without an effect, whose commit makes all earlier entries durable. It cancels a blocked command that can't
     * exist, because released builds must give it the same result.
     */
    public static final Command BARRIER = Command.of(SessionTag.ENGINE, "cancel", 0, 0);

    private SyncedEntries() {}

    /** Whether an entry that begins with this command is synced. */
    public static boolean beginWith(Command command) {
        return command.name().equals(SessionTag.ENGINE)
                && command.count() > 1
                && (command.is(0, DIRECTORY)
                        || command.is(0, USERS)
                        || (command.is(0, "cancel") && command.is(1, "0")));
    }

    /**
     * Whether the entry with this payload is synced. So is the first entry of a term: an entry that it commits could otherwise
     * be overwritten after a power failure, although a majority has synced that entry (Raft §5.4.2).
     */
    public static boolean include(byte[] payload) {
        if (LogEntryCodec.type(payload) != LogEntryCodec.COMMANDS) {
            return true;
        }
        return beginsWith(payload, SyncedEntries::beginWith);
    }

    /** Whether the entry with this payload changes ACL users. */
    public static boolean changesUsers(byte[] payload) {
        return LogEntryCodec.type(payload) == LogEntryCodec.COMMANDS
                && beginsWith(payload, command -> command.count() > 1 && command.is(0, USERS));
    }

    private static boolean beginsWith(byte[] payload, Predicate<Command> engineCommand) {
        if (!LogEntryCodec.beginsWithEngineCommand(payload)) {
            return false;
        }
        EntryCommandReader commands = LogEntryCodec.reader(payload);
        return commands.next() && engineCommand.test(commands.command());
    }
}
