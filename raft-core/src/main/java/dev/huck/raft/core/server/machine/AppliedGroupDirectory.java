package dev.huck.raft.core.server.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.model.group.DirectoryCommands;
import dev.huck.raft.core.model.group.DirectoryUpdater;
import dev.huck.raft.core.model.group.GroupDirectory;

/** Holds the directory of groups as of the last applied log entry. Used only on the state machine thread. */
public final class AppliedGroupDirectory {
    private GroupDirectory directory;

    public AppliedGroupDirectory(GroupDirectory directory) {
        this.directory = directory;
    }

    public GroupDirectory get() {
        return directory;
    }

    /** Applies a command of {@link DirectoryCommands}, and returns its reply. */
    long apply(Command command) {
        GroupDirectory before = directory;
        directory = DirectoryUpdater.apply(before, command);
        return DirectoryUpdater.reply(before, command);
    }
}
