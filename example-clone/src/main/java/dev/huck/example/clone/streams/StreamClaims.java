package dev.huck.example.clone.streams;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Room;
import dev.huck.example.clone.streams.StreamGroup.Pending;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code XCLAIM} and {@code XAUTOCLAIM}, which transfer pending entries to another consumer, for example after a
 * consumer has crashed.
 */
public final class StreamClaims {
    /**
     * {@code XAUTOCLAIM} examines at most this many pending entries for each entry that {@code COUNT} allows it to
     * claim.
     */
    private static final long LOOKS = 10;

    private final Streams streams;
    private final StreamGroups groups;

    public StreamClaims(Streams streams, StreamGroups groups) {
        this.streams = streams;
        this.groups = groups;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write("xclaim", atLeast(5), this::xclaim, spec -> spec.keys(
                        KeySpec.at(1).access("RW", "update"))
                .flags("fast")
                .help(
                        "Gives pending entries to a consumer if they were delivered long enough ago.",
                        "key group consumer min-idle-time",
                        "id ...",
                        "[IDLE ms] [TIME unix-time-milliseconds] [RETRYCOUNT count]",
                        "[FORCE] [JUSTID] [LASTID last-id]"));
        table.write("xautoclaim", atLeast(5), this::xautoclaim, spec -> spec.keys(
                        KeySpec.at(1).access("RW", "delete"))
                .flags("fast")
                .check(command -> StreamClaimOptions.ofAutoClaim(command, 0))
                .help(
                        "Does the same as XCLAIM for the pending entries from an ID on.",
                        "key group consumer min-idle-time start",
                        "[COUNT count] [JUSTID]"));
    }

    private void xclaim(WriteContext context, Command command, Reply reply) {
        Claim claim = new Claim(context, command);
        StreamClaimOptions options = StreamClaimOptions.ofClaim(command, Deadlines.now(context));
        StreamGroup group = claim.group;
        if (options.lastId.isAfter(group.lastDelivered())) {
            group.moveTo(options.lastId, group.read());
        }
        for (StreamId id : options.ids) {
            if (claim.tally.isFull()) {
                break;
            }
            Pending pending = group.pending(id);
            if (pending != null) {
                claim.consider(pending, options);
            } else if (options.force) {
                claim.stream.range(id, id, 1).forEach(entry -> claim.take(entry, 1, options));
            }
        }
        claim.write(reply, options);
    }

    private void xautoclaim(WriteContext context, Command command, Reply reply) {
        StreamClaimOptions options = StreamClaimOptions.ofAutoClaim(command, Deadlines.now(context));
        Claim claim = new Claim(context, command);
        List<Pending> next = claim.group.pending(null, options.start, 1);
        for (long looks = options.count * LOOKS;
                looks > 0 && !next.isEmpty() && claim.size() < options.count && !claim.tally.isFull();
                looks--) {
            StreamId id = next.get(0).id();
            claim.consider(next.get(0), options);
            next = id.equals(StreamId.MAX) ? List.of() : claim.group.pending(null, id.next(), 1);
        }
        reply.array(3);
        reply.text((next.isEmpty() ? StreamId.MIN : next.get(0).id()).toString());
        claim.write(reply, options);
        reply.array(claim.deleted.size());
        claim.deleted.forEach(id -> reply.text(id.toString()));
    }

    /** The entries that one {@code XCLAIM} or {@code XAUTOCLAIM} has claimed so far. */
    private final class Claim {
        private final WriteContext context;
        private final Command command;
        private final StreamValue stream;
        private final StreamGroup group;
        private final Room.Tally tally;
        private final List<StreamEntry> taken = new ArrayList<>();
        /** The IDs of pending entries that have been deleted from the stream. */
        private final List<StreamId> deleted = new ArrayList<>();

        Claim(WriteContext context, Command command) {
            this.context = context;
            this.command = command;
            StreamValue found = streams.find(context, command.bytes(0));
            StreamGroup named = found == null ? null : found.group(command.bytes(1));
            if (found == null || named == null) {
                throw StreamGroups.noKeyOrGroup(command.bytes(0), command.bytes(1), "");
            }
            stream = found;
            group = named;
            tally = found.tally();
        }

        void consider(Pending pending, StreamClaimOptions options) {
            StreamEntry entry = stream.entry(pending.id());
            if (entry == null) {
                group.acknowledge(pending.id());
                deleted.add(pending.id());
            } else if (pending.idle(Deadlines.now(context)) >= options.minIdle) {
                take(entry, pending.deliveries(), options);
            }
        }

        void take(StreamEntry entry, long before, StreamClaimOptions options) {
            byte[] consumer = command.bytes(2);
            if (taken.isEmpty()) {
                groups.see(context, command.bytes(0), group, consumer);
            }
            long deliveries = options.deliveries >= 0 ? options.deliveries : options.justId ? before : before + 1;
            group.putPending(new Pending(entry.id(), consumer, options.delivered, deliveries));
            tally.add(entry.size());
            taken.add(entry);
        }

        int size() {
            return taken.size() + deleted.size();
        }

        void write(Reply reply, StreamClaimOptions options) {
            if (options.justId) {
                reply.array(taken.size());
                taken.forEach(entry -> reply.text(entry.id().toString()));
            } else {
                StreamEntry.write(reply, taken);
            }
        }
    }
}
