package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Sharding;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.DirectoryUpdater;
import dev.huck.runtime.group.directory.GroupDirectory;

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
    long apply(Command command, Machine machine, long nanos) {
        Sharding sharding = machine.sharding();
        if (DirectoryCommands.isShards(command) && !directory.isSharded() && (sharding == null || sharding.hasKeys())) {
            throw new CommandException(
                    "ERR this cluster has keys and no shards, and only an empty cluster can get shards");
        }
        directory = DirectoryUpdater.apply(directory, command, nanos);
        return DirectoryUpdater.reply(directory, command);
    }

    /** Records that the shards need a new copy of the shared state. */
    void sharedStateChanged() {
        directory = directory.withSharedStateChanged();
    }
}
