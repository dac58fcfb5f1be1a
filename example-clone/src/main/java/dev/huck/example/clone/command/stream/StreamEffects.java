package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.WriteContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes one command's changes of one stream to followers, with the commands of Redis 7.0 where those can express them. Like changes of
 * many entries share a command, so the description is complete only after {@link #close}.
 */
final class StreamEffects implements AutoCloseable {
    /** Describes nothing. */
    static final StreamEffects NONE = new StreamEffects(null, new byte[0], 0);

    private static final int MAX_IDS_PER_COMMAND = 500;

    /** {@code XSETID} ignores a greatest deleted ID of 0-0, and this ID gives the same lags. */
    private static final StreamId LEAST_DELETED = StreamId.MIN.next();

    private final @Nullable ReplicationEffects effects;
    private final byte[] key;
    private final int maxIds;

    /** The unfinished command of each group. */
    private final Map<ByteBuffer, IdCommand> ofGroups = new LinkedHashMap<>();

    private @Nullable IdCommand deletion;

    /** The stream, if {@code XDEL} raises the follower's greatest deleted ID but not the stream's. */
    private @Nullable StreamValue trimmedInside;

    /** A command whose arguments are the key, some words, IDs and options. */
    private record IdCommand(String name, List<Object> words, List<Object> options, List<StreamId> ids) {
        IdCommand(String name, List<Object> words, List<Object> options) {
            this(name, words, options, new ArrayList<>());
        }

        boolean differsOnlyInIds(IdCommand other) {
            return name.equals(other.name)
                    && Arrays.deepEquals(words.toArray(), other.words.toArray())
                    && options.equals(other.options);
        }
    }

    private StreamEffects(@Nullable ReplicationEffects effects, byte[] key, int maxIds) {
        this.effects = effects;
        this.key = key;
        this.maxIds = maxIds;
    }

    /** Starts the description of a command that describes itself under every command version. */
    static StreamEffects of(WriteContext context, ReplicationEffects effects, byte[] key) {
        return effects.isRecording()
                ? new StreamEffects(effects, key, CommandVersionGate.isBeforeRedis8(context) ? 1 : MAX_IDS_PER_COMMAND)
                : NONE;
    }

    /** Starts the description of a command whose effects {@code CommandEffects} adds under the earlier command versions. */
    static StreamEffects sinceRedis8(WriteContext context, ReplicationEffects effects, byte[] key) {
        return CommandVersionGate.isBeforeRedis8(context) ? NONE : of(context, effects, key);
    }

    boolean isRecording() {
        return effects != null;
    }

    /** Adds a command whose first argument is the key. It precedes the changes of entries that are not described yet. */
    void describe(String name, Stream<?> arguments) {
        if (effects != null) {
            effects.describe(name, Stream.concat(Stream.of(key), arguments).toArray());
        }
    }

    /** Adds an {@code XGROUP} subcommand. */
    void describeXgroup(String subcommand, byte[] group, Object... arguments) {
        if (effects != null) {
            finish(ofGroups.remove(ByteBuffer.wrap(group)));
            effects.describe(
                    "XGROUP",
                    Stream.concat(Stream.of(subcommand, key, group), Stream.of(arguments))
                            .toArray());
        }
    }

    void onDelivered(byte[] group, PendingEntry entry) {
        if (effects != null) {
            add(
                    group,
                    entry.id(),
                    new IdCommand(
                            "XCLAIM",
                            List.of(group, entry.consumer(), 0),
                            List.of("TIME", entry.delivered(), "RETRYCOUNT", entry.deliveries(), "FORCE", "JUSTID")));
        }
    }

    void onAcknowledged(byte[] group, StreamId id) {
        if (effects != null) {
            add(group, id, new IdCommand("XACK", List.of(group), List.of()));
        }
    }

    void onDeleted(StreamId id) {
        if (effects != null) {
            deletion = add(deletion, id, new IdCommand("XDEL", List.of(), List.of()));
        }
    }

    /** Called for an entry that trimming has removed although an older entry stays, which no {@code XTRIM} of Redis 7.0 does. */
    void onTrimmedInside(StreamValue stream, StreamId id) {
        onDeleted(id);
        if (effects != null && id.isAfter(stream.lastDeleted())) {
            trimmedInside = stream;
        }
    }

    private void add(byte[] group, StreamId id, IdCommand next) {
        ofGroups.compute(ByteBuffer.wrap(group), (name, open) -> add(open, id, next));
    }

    /** The last ID always stays in an unfinished command, because it may be that of an entry whose {@code XADD} is still to come. */
    private IdCommand add(@Nullable IdCommand open, StreamId id, IdCommand next) {
        IdCommand command = open != null && open.ids.size() < maxIds && open.differsOnlyInIds(next) ? open : next;
        if (command.ids.isEmpty()) {
            finish(open);
        }
        command.ids.add(id);
        return command;
    }

    private void finish(@Nullable IdCommand command) {
        if (command != null) {
            describe(
                    command.name,
                    Stream.of(
                                    command.words.stream(),
                                    command.ids.stream().map(StreamId::toString),
                                    command.options.stream())
                            .flatMap(some -> some));
        }
    }

    @Override
    public void close() {
        if (effects == null) {
            return;
        }
        ofGroups.values().forEach(this::finish);
        finish(deletion);
        if (trimmedInside != null) {
            StreamId deleted = trimmedInside.lastDeleted();
            describe(
                    "XSETID",
                    Stream.of(
                            trimmedInside.lastId().toString(),
                            "MAXDELETEDID",
                            (deleted.equals(StreamId.MIN) ? LEAST_DELETED : deleted).toString()));
        }
    }
}
