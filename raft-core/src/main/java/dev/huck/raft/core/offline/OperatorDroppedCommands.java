package dev.huck.raft.core.offline;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.entry.LogEntryCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that an operator drops from the log: a command at which every node fails, and all commands after it. The
 * commands before it in the same entry stay, as their replies may have been sent.
 *
 * @param ordinal how many commands of the entry come before it
 * @param last the end of the log
 */
record OperatorDroppedCommands(long index, int ordinal, long last) {
    /**
     * Finds the first command to drop in the log.
     *
     * @throws HuckException.StartFailed if the log has no such command, or a snapshot already covers it
     */
    static OperatorDroppedCommands from(OfflineNodeDirectory node, DataDirectoryScan found, long index, int ordinal) {
        long covered = found.snapshot().index();
        long last = found.usable().index();
        if (index <= covered) {
            throw refusal("this node is past entry " + index + ": its snapshot covers the entries up to " + covered
                    + ". If it starts and serves, let the others join it with empty directories");
        }
        List<Command> commands = new ArrayList<>();
        if (index <= last) {
            node.read(index, index, entry -> commands.addAll(entry.commands()));
        }
        if (ordinal < 0 || ordinal >= commands.size()) {
            throw refusal("there is no command " + index + ":" + ordinal + ", as "
                    + (index > last
                            ? "the intact log ends with entry " + last
                            : "this log has " + commands.size() + " commands in that entry")
                    + ". Take the place from the log messages of this node, or from huck-log dump");
        }
        return new OperatorDroppedCommands(index, ordinal, last);
    }

    private static HuckException refusal(String why) {
        return new HuckException.StartFailed("ERR " + why, null);
    }

    /** Describes the first dropped command by its position in the log. */
    String first() {
        return "command " + index + ":" + ordinal;
    }

    String loss() {
        return "That command and all after it, up to entry " + last
                + ", are dropped; changes of the Raft settings stay. Continue only"
                + " if this node has logged the command's position, and no node got past it. Otherwise acknowledged"
                + " writes may be lost.";
    }

    /** Removes the dropped commands from a copy of the log that contains their entry. */
    void removeFrom(LogStore log) throws IOException {
        List<LogEntry> shortened = new ArrayList<>();
        log.read(index, entry -> {
            shortened.add(new LogEntry(
                    index,
                    entry.term(),
                    LogEntryCodec.replaceLastCommands(entry.payload(), ordinal, LogEntryCodec.DROPPED)));
            return false;
        });
        log.truncateSuffix(index);
        log.append(shortened);
    }
}
