package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.DirectoryUpdater;
import dev.huck.runtime.group.directory.GroupDirectory;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Computes the directory of groups from the default group's archive. That needs no state machine. */
final class ArchivedDirectory {
    private ArchivedDirectory() {}

    /** Returns the directory just before a time, or at the archive's end if the time is null. */
    static GroupDirectory read(ArchiveFolder home, RestorePoint.@Nullable Time before) throws IOException {
        if (home.backups().isEmpty()) {
            return GroupDirectory.EMPTY;
        }
        ArchiveReplay replay = new ArchiveReplay(home, before);
        ArchiveFolder.Backup base = replay.chooseBackup();
        RestorePoint.Position end =
                Objects.requireNonNullElse(replay.firstExcluded(), new RestorePoint.Position(Long.MAX_VALUE, 0));
        GroupDirectory[] directory = {new BackupSource(base.file()).groups()};
        ArchiveRun.read(home, base.index() + 1, entry -> {
            if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS) {
                EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
                for (int ordinal = 0;
                        (entry.index() < end.index() || ordinal < end.ordinal()) && calls.next();
                        ordinal++) {
                    if (calls.isEngineCommand() && DirectoryCommands.includes(calls.command())) {
                        directory[0] = apply(directory[0], calls.command());
                    }
                }
            }
            return entry.index() < end.index();
        });
        return directory[0];
    }

    private static GroupDirectory apply(GroupDirectory directory, Command command) {
        try {
            return DirectoryUpdater.apply(directory, command);
        } catch (CommandException refused) {
            return directory;
        }
    }
}
