package dev.huck.guide;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A state machine for meeting rooms. A client that finds a room occupied can block until it is free. */
class Rooms implements Machine, TimeCorrection.Handler {
    /** The replicated time until which each room is occupied, in nanoseconds. */
    private final Map<String, Long> taken = new TreeMap<>();

    private final CommandTable commands = CommandTable.builder()
            .blocking("enter", arity(2), this::enter, UnaryOperator.identity())
            .read("free", arity(1), this::free)
            .build();

    private void enter(WriteContext context, Command command, Reply reply) {
        String room = command.string(0);
        if (!taken.containsKey(room)) {
            taken.put(
                    room,
                    context.nanos() + Duration.ofMillis(command.integer(1)).toNanos());
            reply.ok();
        } else if (!context.await(Duration.ofSeconds(30), command.bytes(0))) {
            reply.error("TAKEN " + room + " did not become free in time");
        }
    }

    @Override
    public long nextTick() {
        return taken.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    }

    @Override
    public void timeCorrected(WriteContext context, TimeCorrection correction) {
        taken.replaceAll((room, end) -> correction.move(end));
    }

    @Override
    public void tick(WriteContext context) {
        for (Iterator<Map.Entry<String, Long>> each = taken.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<String, Long> next = each.next();
            if (context.isPast(next.getValue())) {
                each.remove();
                context.signal(next.getKey().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private void free(ReadContext context, Command command, Reply reply) {
        reply.bool(context.isPast(taken.getOrDefault(command.string(0), 0L)));
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Long> captured = Map.copyOf(taken);
        return out -> {
            out.writeInt(captured.size());
            for (Map.Entry<String, Long> each : new TreeMap<>(captured).entrySet()) {
                out.writeUTF(each.getKey());
                out.writeLong(each.getValue());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            taken.put(in.readUTF(), in.readLong());
        }
    }
}
