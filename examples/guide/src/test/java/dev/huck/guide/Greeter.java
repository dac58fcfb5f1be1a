package dev.huck.guide;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import java.io.DataInput;
import java.io.IOException;

/** Counts greetings. Since version 2 of its commands, a greeting in capitals counts twice. */
final class Greeter implements Machine {
    private final VersionRange versions;
    private long count;

    Greeter(int newest) {
        versions = new VersionRange(1, newest);
    }

    @Override
    public VersionRange versions() {
        return versions;
    }

    @Override
    public void command(Applier applier, Command command) {
        if (!command.name().equals("greet")) {
            throw CommandException.unknown(command);
        }
        String text = command.string(0);
        applier.write(
                context -> {
                    boolean loud = context.version() >= 2 && text.equals(text.toUpperCase(java.util.Locale.ROOT));
                    return count += loud ? 2 : 1;
                },
                Reply::integer);
    }

    @Override
    public Snapshot snapshot() {
        long captured = count;
        return out -> out.writeLong(captured);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        count = in.readLong();
    }
}
