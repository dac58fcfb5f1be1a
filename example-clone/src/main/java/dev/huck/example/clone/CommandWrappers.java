package dev.huck.example.clone;

import dev.huck.example.clone.command.dump.CommandEffects;
import dev.huck.example.clone.command.dump.ReplicationStream;
import dev.huck.example.clone.command.dump.StandbyCopy;
import dev.huck.example.clone.command.key.KeyspaceEventNames;
import dev.huck.example.clone.command.memory.KeyEvictor;
import dev.huck.example.clone.command.memory.WriteGrowthLimiter;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.WriteHandler;

/** Puts the checks and the bookkeeping that every command passes around its handler. */
final class CommandWrappers {
    private CommandWrappers() {}

    /** Returns a builder that wraps each declared command. */
    static CommandTable.Builder builder(
            Database database,
            CommandEffects effects,
            KeyEvictor eviction,
            WriteGrowthLimiter growth,
            ReadOnlyMode readOnly,
            StandbyCopy copy,
            ReplicationStream stream) {
        CommandTable.Builder table = CommandTable.builder().around(handler -> {
            WriteHandler notifying = database.notifications().around(effects.around(handler), KeyspaceEventNames::new);
            WriteHandler admitted = eviction.around(growth.around(notifying));
            WriteHandler restricted = copy.around(readOnly.around(admitted));
            // The usual write passes one check in place of two wrappers.
            return stream.around(database.crossSlotCheck().around((context, command, reply) -> {
                if (readOnly.isOn() || copy.state() != StandbyCopy.State.NONE) {
                    restricted.run(context, command, reply);
                } else {
                    admitted.run(context, command, reply);
                }
            }));
        });
        table.aroundReads(handler -> {
            ReadHandler restricted = copy.aroundRead(readOnly.aroundRead(handler));
            return (context, command, reply) -> {
                if (readOnly.fence().refusesReads() || copy.state() == StandbyCopy.State.LOADING) {
                    restricted.run(context, command, reply);
                } else {
                    handler.run(context, command, reply);
                }
            };
        });
        return table;
    }
}
