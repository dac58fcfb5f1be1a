package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/** {@code XNACK}: takes pending entries from their consumers, so that any consumer may claim them at once. */
final class XnackCommand {
    private static final String BAD_COUNT = "numids must be a positive integer";

    private final StreamCommands streams;
    private final ReadyKeys readyKeys;

    /** @param deliveries gives the new delivery count of an entry for the old one */
    private record XnackOptions(List<StreamId> ids, LongUnaryOperator deliveries, boolean force) {
        static XnackOptions of(Command xnack) {
            LongUnaryOperator deliveries = mode(xnack);
            boolean force = false;
            int firstId = 0;
            int endOfIds = 0;
            int at = 3;
            while (at < xnack.count()) {
                if (at + 1 < xnack.count() && xnack.is(at, "ids")) {
                    firstId = at + 2;
                    endOfIds = firstId + countIds(xnack, at + 1);
                    at = endOfIds;
                } else if (at + 1 < xnack.count() && xnack.is(at, "retrycount")) {
                    long count = xnack.integer(at + 1);
                    if (count < 0) {
                        throw new CommandException("ERR Invalid RETRYCOUNT value, must be >= 0");
                    }
                    deliveries = before -> count;
                    at += 2;
                } else if (xnack.is(at, "force")) {
                    force = true;
                    at++;
                } else {
                    throw new CommandException("ERR Unrecognized XNACK option '" + xnack.string(at) + "'");
                }
            }
            if (firstId == 0) {
                throw new CommandException("ERR syntax error, expected IDS keyword");
            }
            List<StreamId> ids = IntStream.range(firstId, endOfIds)
                    .mapToObj(i -> StreamId.parse(xnack.bytes(i)))
                    .toList();
            return new XnackOptions(ids, deliveries, force);
        }

        private static LongUnaryOperator mode(Command xnack) {
            if (xnack.is(2, "silent")) {
                return before -> Math.max(0, before - 1);
            } else if (xnack.is(2, "fail")) {
                return before -> before;
            } else if (xnack.is(2, "fatal")) {
                return before -> Long.MAX_VALUE;
            }
            throw new CommandException("ERR mode must be SILENT, FAIL, or FATAL");
        }

        private static int countIds(Command xnack, int at) {
            long count = StreamCommands.integer(xnack, at, BAD_COUNT);
            if (count < 1 || count > Integer.MAX_VALUE) {
                throw new CommandException("ERR " + BAD_COUNT);
            } else if (count > xnack.count() - at - 1) {
                throw new CommandException("ERR number of IDs doesn't match numids");
            }
            return (int) count;
        }
    }

    XnackCommand(StreamCommands streams, ReadyKeys readyKeys) {
        this.streams = streams;
        this.readyKeys = readyKeys;
    }

    void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                "xnack",
                atLeast(6),
                this::xnack,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("fast")
                        .help(
                                "Releases pending entries, so that any consumer may claim them at once, and returns how many.",
                                "key",
                                "group",
                                "SILENT|FAIL|FATAL",
                                "IDS numids",
                                "id ...",
                                "[RETRYCOUNT count]",
                                "[FORCE]"));
    }

    private void xnack(WriteContext context, Command command, Reply reply) {
        StreamValue stream = streams.find(context, command.bytes(0));
        ConsumerGroup group = stream == null ? null : stream.group(command.bytes(1));
        if (stream == null || group == null) {
            throw XgroupCommands.noKeyOrGroup(command.bytes(0), command.bytes(1), "");
        }
        XnackOptions options = XnackOptions.of(command);
        group.checkRoomForNames(context, streams.memoryGuard(), 0, options.ids.size());
        long released = 0;
        for (StreamId id : options.ids) {
            PendingEntry pending = group.pending(id);
            if (pending != null || (options.force && stream.contains(id))) {
                group.release(id, options.deliveries.applyAsLong(pending == null ? 0 : pending.deliveries()));
                released++;
            }
        }
        if (released > 0) {
            streams.effects().add(command);
            readyKeys.markReady(context, command.bytes(0), StoredValue.DataType.STREAM);
        }
        reply.integer(released);
    }
}
