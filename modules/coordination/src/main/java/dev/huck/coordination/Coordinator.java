package dev.huck.coordination;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.lock.LockPart;
import dev.huck.coordination.part.Part;
import dev.huck.coordination.tree.TreePart;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.server.HuckServer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The state machine of the coordination service. It only combines the features: the tree and the locks. */
public final class Coordinator implements Machine {
    /** The format version of the whole snapshot. Each feature's section has a format version of its own. */
    private static final int FORMAT = 1;

    private static final String AFTER_BACKUP = "afterbackup";

    private final LockPart locks = new LockPart();
    private final List<Part> parts = List.of(new TreePart(locks::holds), locks);
    private final CommandTable commands;

    /** Creates a service with an empty tree and no locks. */
    public Coordinator() {
        CommandTable.Builder table = CommandTable.builder();
        parts.forEach(part -> part.declare(table));
        table.group("server")
                .write(
                        AFTER_BACKUP,
                        arity(0),
                        (context, command, reply) -> {
                            parts.forEach(part -> part.afterBackup(context));
                            reply.ok();
                        },
                        spec -> spec.flags("admin")
                                .help(
                                        "Ends all sessions, and continues with tokens and change numbers that were never used. Runs automatically after --restore."));
        commands = table.build();
    }

    /** Starts a node of the coordination service. */
    public static void main(String[] arguments) {
        HuckServer.of("coordinator", Coordinator::new)
                .description("Keeps a tree of values, locks and elections for programs that work together.")
                .run(arguments);
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public void command(Applier applier, Command command) {
        Command complete = command;
        if (applier.caller() != Caller.NONE) {
            for (Part part : parts) {
                complete = part.complete(applier.caller(), complete);
            }
        }
        if (complete == command) {
            commands.dispatch(applier, command);
        } else {
            applier.replace(complete);
        }
    }

    @Override
    public long nextTick() {
        long next = Long.MAX_VALUE;
        for (Part part : parts) {
            next = Math.min(next, part.nextTick());
        }
        return next;
    }

    @Override
    public void tick(WriteContext context) throws IOException {
        for (Part part : parts) {
            part.tick(context);
        }
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Snapshot> captured = new LinkedHashMap<>();
        parts.forEach(part -> captured.put(part.name(), part.snapshot()));
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                out.writeInt(FORMAT);
                out.writeInt(captured.size());
                for (Map.Entry<String, Snapshot> part : captured.entrySet()) {
                    out.writeUTF(part.getKey());
                    part.getValue().writeTo(out);
                }
            }

            @Override
            public void discard() {
                captured.values().forEach(Snapshot::discard);
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("a snapshot of format " + format + "; this version of the coordinator reads " + FORMAT
                    + ": install the one that wrote it, or a newer one");
        }
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            part(name).restore(in);
        }
    }

    @Override
    public Optional<Command> afterBackup() {
        return Optional.of(Command.of(AFTER_BACKUP));
    }

    private Part part(String name) throws IOException {
        for (Part part : parts) {
            if (part.name().equals(name)) {
                return part;
            }
        }
        throw new IOException(
                "the snapshot has a section '" + name
                        + "', which this version of the coordinator does not know: install the one that wrote it, or a newer one");
    }

    @Override
    public Map<String, Map<String, String>> info() {
        Map<String, String> figures = new LinkedHashMap<>();
        parts.forEach(part -> figures.putAll(part.info()));
        return Map.of("Coordination", figures);
    }
}
