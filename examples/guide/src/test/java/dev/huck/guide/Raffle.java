package dev.huck.guide;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ShortReads;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** People enter a raffle, and a winner is drawn at most once a minute. */
class Raffle implements Machine, ShortReads {
    private final List<String> names = new ArrayList<>();
    private Instant last = Instant.EPOCH;

    private final CommandTable commands = CommandTable.builder()
            .write("enter", arity(1), (context, command, reply) -> {
                names.add(command.string(0));
                reply.integer(names.size());
            })
            .write("draw", arity(0), (context, command, reply) -> reply.value(draw(context)))
            .read("count", arity(0), (context, command, reply) -> reply.integer(names.size()))
            .build();

    String draw(WriteContext context) {
        if (names.isEmpty() || context.now().isBefore(last.plus(Duration.ofMinutes(1)))) {
            return null;
        }
        last = context.now();
        return names.remove(context.random().nextInt(names.size()));
    }

    @Override
    public boolean isShort(Command read) {
        return read.name().equals("count");
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public Snapshot snapshot() {
        List<String> captured = List.copyOf(names);
        Instant then = last;
        return out -> {
            out.writeLong(then.getEpochSecond());
            out.writeInt(then.getNano());
            out.writeInt(captured.size());
            for (String name : captured) {
                out.writeUTF(name);
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        last = Instant.ofEpochSecond(in.readLong(), in.readInt());
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
    }
}
