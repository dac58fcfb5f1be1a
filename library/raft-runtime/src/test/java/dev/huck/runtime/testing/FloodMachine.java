package dev.huck.runtime.testing;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisWriteContext;
import java.io.DataInput;

/** A state machine without state, whose short writes produce much output. */
public final class FloodMachine implements Machine {
    private final CommandTable table = CommandTable.builder()
            .write("flood", atLeast(2), FloodMachine::publish)
            .write("reply", arity(1), (context, command, reply) -> reply.bulk(new byte[(int) command.integer(0)]))
            .write("script", arity(1), (context, command, reply) -> {
                for (int i = 0; i < command.integer(0); i++) {
                    RedisWriteContext.of(context).ranInScript(Command.of("set", "key", "v".repeat(1000)), 0, null);
                }
                reply.ok();
            })
            .build();

    /** For each pair of a channel and a count, publishes that many messages of a kilobyte. */
    private static void publish(WriteContext context, Command command, Reply reply) {
        for (int at = 0; at < command.count(); at += 2) {
            for (int i = 0; i < command.integer(at + 1); i++) {
                context.publish(command.bytes(at), new byte[1000]);
            }
        }
        reply.ok();
    }

    @Override
    public CommandTable commands() {
        return table;
    }

    @Override
    public void command(Applier applier, Command command) {
        table.dispatch(applier, command);
    }

    @Override
    public Snapshot snapshot() {
        return out -> {};
    }

    @Override
    public void restore(DataInput in) {}
}
