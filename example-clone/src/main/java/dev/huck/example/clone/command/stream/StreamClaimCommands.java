package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code XCLAIM} and {@code XAUTOCLAIM}, which transfer pending entries to another consumer, for example after a
 * consumer has crashed.
 */
public final class StreamClaimCommands {
    /**
     * {@code XAUTOCLAIM} examines at most this many pending entries for each entry that {@code COUNT} allows it to
     * claim.
     */
    private static final long ATTEMPTS_PER_CLAIM = 10;

    private final StreamCommands streams;
    private final XgroupCommands groups;

    public StreamClaimCommands(StreamCommands streams, XgroupCommands groups) {
        this.streams = streams;
        this.groups = groups;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                "xclaim",
                atLeast(5),
                this::xclaim,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("fast")
                        .help(
                                "Gives pending entries to a consumer if they were delivered long enough ago.",
                                "key group consumer min-idle-time",
                                "id ...",
                                "[IDLE ms] [TIME unix-time-milliseconds] [RETRYCOUNT count]",
                                "[FORCE] [JUSTID] [LASTID last-id]"));
        table.write(
                "xautoclaim",
                atLeast(5),
                this::xautoclaim,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .flags("fast")
                        .check(command -> StreamClaimOptions.ofAutoClaim(command, 0))
                        .help(
                                "Does the same as XCLAIM for the pending entries from an ID on.",
                                "key group consumer min-idle-time start",
                                "[COUNT count] [JUSTID]"));
    }

    private void xclaim(WriteContext context, Command command, Reply reply) {
        ClaimProgress claim = new ClaimProgress(context, command);
        StreamClaimOptions options = StreamClaimOptions.ofClaim(command, ExpiryIndex.now(context));
        ConsumerGroup group = claim.group;
        group.checkRoomForNames(context, streams.memoryGuard(), command.length(2), options.ids.size());
        if (options.lastId.isAfter(group.lastDelivered())) {
            group.moveTo(options.lastId, group.entriesRead());
        }
        claim.markSeen();
        for (StreamId id : options.ids) {
            if (claim.allocations.isFull()) {
                break;
            }
            PendingEntry pending = group.pending(id);
            if (pending != null) {
                claim.consider(pending, options);
            } else if (options.force) {
                claim.stream.range(id, id, 1).forEach(entry -> claim.take(entry, 1, options));
            }
        }
        claim.effects.close();
        claim.write(reply, options);
    }

    private void xautoclaim(WriteContext context, Command command, Reply reply) {
        StreamClaimOptions options = StreamClaimOptions.ofAutoClaim(command, ExpiryIndex.now(context));
        ClaimProgress claim = new ClaimProgress(context, command);
        claim.group.checkRoomForNames(
                context, streams.memoryGuard(), command.length(2), Math.min(options.count, claim.group.countPending()));
        claim.markSeen();
        List<PendingEntry> next = claim.group.pending(null, options.start, 1);
        for (long attempts = options.count * ATTEMPTS_PER_CLAIM;
                attempts > 0 && !next.isEmpty() && claim.size() < options.count && !claim.allocations.isFull();
                attempts--) {
            StreamId id = next.get(0).id();
            claim.consider(next.get(0), options);
            next = id.equals(StreamId.MAX) ? List.of() : claim.group.pending(null, id.next(), 1);
        }
        claim.effects.close();
        reply.array(3);
        reply.text((next.isEmpty() ? StreamId.MIN : next.get(0).id()).toString());
        claim.write(reply, options);
        reply.array(claim.deleted.size());
        claim.deleted.forEach(id -> reply.text(id.toString()));
    }

    /** The entries that one {@code XCLAIM} or {@code XAUTOCLAIM} has claimed so far. */
    private final class ClaimProgress {
        private final WriteContext context;
        private final Command command;
        private final StreamValue stream;
        private final ConsumerGroup group;
        private final StreamEffects effects;
        private final CommandHeapGuard.AllocationCounter allocations;
        private final List<StreamEntry> taken = new ArrayList<>();
        /** The IDs of pending entries that have been deleted from the stream. */
        private final List<StreamId> deleted = new ArrayList<>();

        ClaimProgress(WriteContext context, Command command) {
            this.context = context;
            this.command = command;
            StreamValue found = streams.find(context, command.bytes(0));
            ConsumerGroup named = found == null ? null : found.group(command.bytes(1));
            if (found == null || named == null) {
                throw XgroupCommands.noKeyOrGroup(command.bytes(0), command.bytes(1), "");
            }
            stream = found;
            group = named;
            effects = StreamEffects.of(context, streams.effects(), command.bytes(0));
            group.describeChanges(effects);
            allocations = found.newCounter();
        }

        /** Records the attempt, which creates the consumer even if nothing is claimed. */
        void markSeen() {
            if (!CommandVersionGate.isBeforeRedis74(context)) {
                groups.touchConsumer(context, command.bytes(0), group, command.bytes(2), false);
            }
        }

        void consider(PendingEntry pending, StreamClaimOptions options) {
            StreamEntry entry = stream.entry(pending.id());
            if (entry == null) {
                group.acknowledge(pending.id());
                deleted.add(pending.id());
            } else if (pending.isIdleFor(options.minIdle, ExpiryIndex.now(context))) {
                take(entry, pending.deliveries(), options);
            }
        }

        void take(StreamEntry entry, long before, StreamClaimOptions options) {
            byte[] consumer = command.bytes(2);
            if (taken.isEmpty()) {
                groups.touchConsumer(context, command.bytes(0), group, consumer, true);
            }
            long deliveries = options.deliveries >= 0
                    ? options.deliveries
                    : options.justId ? before : PendingEntry.incremented(context, before);
            group.putPending(context, new PendingEntry(entry.id(), consumer, options.delivered, deliveries));
            allocations.add(entry.size());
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
