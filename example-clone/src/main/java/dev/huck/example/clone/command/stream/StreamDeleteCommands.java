package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumKeysArgument;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** {@code XDELEX} and {@code XACKDEL}, which delete stream entries according to a {@link ReferencePolicy}. */
public final class StreamDeleteCommands {
    // The reply for each ID.
    private static final int NOT_FOUND = -1;
    private static final int DELETED = 1;
    private static final int STILL_REFERENCED = 2;

    private final Database database;
    private final StreamCommands streams;

    public StreamDeleteCommands(Database database, StreamCommands streams) {
        this.database = database;
        this.streams = streams;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                "xdelex",
                atLeast(4),
                this::delete,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .flags("fast")
                        .help(
                                "Removes entries, with a choice of what happens to those that groups still need.",
                                "key",
                                ReferencePolicy.SYNTAX,
                                "IDS numids",
                                "id ..."));
        table.write(
                "xackdel",
                atLeast(5),
                this::delete,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update", "delete"))
                        .flags("fast")
                        .help(
                                "Acknowledges pending entries and removes them as XDELEX does.",
                                "key",
                                "group",
                                ReferencePolicy.SYNTAX,
                                "IDS numids",
                                "id ..."));
    }

    /** The parsed options, with the index and the number of the ID arguments. */
    private record DeleteOptions(ReferencePolicy policy, int firstId, int count) {
        static DeleteOptions of(Command command, int first) {
            ReferencePolicy policy = null;
            int firstId = 0;
            long count = 0;
            int at = first;
            while (at < command.count()) {
                if (policy == null && ReferencePolicy.of(command, at) != null) {
                    policy = ReferencePolicy.of(command, at++);
                } else if (command.is(at, "ids") && at + 1 < command.count()) {
                    count = NumKeysArgument.atLeastOne(command, at + 1, "ERR Number of IDs must be a positive integer");
                    firstId = at + 2;
                    if (count > command.count() - firstId) {
                        throw new CommandException("ERR The `numids` parameter must match the number of arguments");
                    }
                    at = firstId + (int) count;
                } else {
                    throw CommandException.syntax();
                }
            }
            return new DeleteOptions(Objects.requireNonNullElse(policy, ReferencePolicy.KEEPREF), firstId, (int) count);
        }
    }

    private void delete(WriteContext context, Command command, Reply reply) {
        boolean acknowledges = command.name().equals("xackdel");
        StoredValue old = database.find(context, command.bytes(0));
        StreamValue stream = old == null ? null : streams.of(old);
        DeleteOptions options = DeleteOptions.of(command, acknowledges ? 2 : 1);
        ConsumerGroup group = acknowledges && stream != null ? stream.group(command.bytes(1)) : null;
        if (stream == null || (acknowledges && group == null)) {
            reply.array(options.count);
            IntStream.range(0, options.count).forEach(i -> reply.integer(NOT_FOUND));
            return;
        }
        List<StreamId> ids = IntStream.range(0, options.count)
                .mapToObj(i -> StreamId.parse(command.bytes(options.firstId + i)))
                .toList();
        List<ConsumerGroup> groups = options.policy == ReferencePolicy.KEEPREF ? List.of() : stream.groups();
        long before = stream.length();
        reply.array(ids.size());
        try (StreamEffects effects = StreamEffects.sinceRedis8(context, database.effects(), command.bytes(0))) {
            groups.forEach(each -> each.describeChanges(effects));
            if (group != null) {
                group.describeChanges(effects);
            }
            for (StreamId id : ids) {
                if (group != null && !group.acknowledge(id)) {
                    reply.integer(NOT_FOUND);
                } else if (!options.policy.release(groups, id)) {
                    reply.integer(STILL_REFERENCED);
                } else if (stream.delete(id)) {
                    effects.onDeleted(id);
                    reply.integer(DELETED);
                } else {
                    reply.integer(acknowledges ? DELETED : NOT_FOUND);
                }
            }
        }
        if (stream.length() < before) {
            streams.store(context, command.bytes(0), old, stream);
        }
    }
}
