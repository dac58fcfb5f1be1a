package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import java.util.concurrent.CompletionStage;

/** {@code RAFT GROUP BACKUP}. */
public final class GroupBackupCommand {
    private GroupBackupCommand() {}

    /** Writes a backup of every group to a new folder, and returns that folder. */
    public interface Writer {
        CompletionStage<String> start(Groups groups);
    }

    static void declare(Writer writer, CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|group|backup", Arity.arity(2), "admin", "audit")
                        .help("Writes a backup of every group to a new folder, and returns the folder's path."),
                (client, command) -> {
                    Groups groups = client.context().group().groups();
                    client.answerLater(
                            () -> writer.start(groups).thenApply(folder -> reply -> reply.text(folder.toString())),
                            command);
                });
    }
}
