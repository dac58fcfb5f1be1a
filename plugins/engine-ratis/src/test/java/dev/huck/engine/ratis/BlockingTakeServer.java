package dev.huck.engine.ratis;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.server.HuckServer;
import java.io.DataInput;
import java.time.Duration;
import java.util.List;

/** A test server whose {@code TAKE} command blocks until {@code PUT} has added an item. {@code PEEK} is a read. */
public final class BlockingTakeServer implements Machine {
    private static final byte[] TOPIC = {1};

    private int itemCount;

    public static void main(String[] arguments) {
        HuckServer.of("shelf", BlockingTakeServer::new).run(arguments);
    }

    @Override
    public void command(Applier applier, Command command) {
        if (command.name().equals("peek")) {
            applier.read((context, read, reply) -> reply.integer(itemCount), command);
        } else {
            applier.writeOrWait(this::write, command);
        }
    }

    private void write(WriteContext context, Command command, Reply reply) {
        if (command.name().equals("put")) {
            itemCount++;
            context.signal(TOPIC);
            reply.ok();
        } else if (command.name().equals("count")) {
            reply.integer(itemCount);
        } else if (itemCount > 0) {
            itemCount--;
            context.ifUndelivered(() -> List.of(Command.of("put")));
            reply.ok();
        } else if (!context.await(Duration.ofHours(1), TOPIC)) {
            reply.error("ERR nothing came");
        }
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.disabled();
    }

    @Override
    public void restore(DataInput in) {}
}
