package dev.huck.example.clone.command.memory;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.KeySpec;

/** {@code MEMORY USAGE}. The engine implements the other subcommands of {@code MEMORY}. */
public final class MemoryUsageCommand {
    private final Database database;

    public MemoryUsageCommand(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("server").container("memory", "Shows how much memory is used.");
        table.read(
                "memory|usage",
                arity(2, 4),
                this::usage,
                spec -> spec.keys(KeySpec.at(2).access("RO"))
                        .check(MemoryUsageCommand::checkSamples)
                        .help("Returns roughly how many bytes a key and its value take.", "key", "[SAMPLES count]"));
    }

    /** Validates the {@code SAMPLES} option, which has no effect because all elements are counted. */
    private static void checkSamples(Command command) {
        if (command.count() > 2 && (command.count() == 3 || !command.is(2, "samples") || command.integer(3) < 0)) {
            throw CommandException.syntax();
        }
    }

    private void usage(ReadContext context, Command command, Reply reply) {
        byte[] key = command.bytes(1);
        StoredValue value = database.inspect(context, key);
        if (value == null) {
            reply.nil();
            return;
        }
        reply.integer(key.length + database.estimatedBytes(value));
    }
}
