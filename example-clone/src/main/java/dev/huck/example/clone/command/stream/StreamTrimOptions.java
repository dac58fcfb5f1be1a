package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The trimming options of {@code XTRIM} and {@code XADD}, which decide how many of the oldest entries are removed. */
final class StreamTrimOptions {
    private static final long NONE = -1;
    /** Trimming with {@code ~} removes at most this many blocks, unless it has a {@code LIMIT}. */
    private static final long DEFAULT_LIMIT_BLOCKS = 100;

    private static final long MAX_DEFAULT_LIMIT = 1_000_000;

    private long maxLength = NONE;
    private @Nullable StreamId minId;
    private boolean isApproximate;
    /** The {@code LIMIT} option: the maximum number of entries to remove, or 0 for no limit. */
    private long limit = NONE;

    private @Nullable ReferencePolicy policy;

    /**
     * Parses one trimming option.
     *
     * @return the index of the next argument, or {@code at} if the argument is not a trimming option
     */
    int read(Command command, int at) {
        if (policy == null && ReferencePolicy.of(command, at) != null) {
            policy = ReferencePolicy.of(command, at);
            return at + 1;
        }
        int left = command.count() - at - 1;
        if (left > 0 && command.is(at, "limit")) {
            limit = notNegative(command, at + 1, "LIMIT");
            return at + 2;
        }
        if (left == 0 || !(command.is(at, "maxlen") || command.is(at, "minid"))) {
            return at;
        }
        if (trims()) {
            throw syntax("MAXLEN and MINID options at the same time are not compatible");
        }
        isApproximate = left > 1 && command.is(at + 1, "~");
        int threshold = isApproximate || (left > 1 && command.is(at + 1, "=")) ? at + 2 : at + 1;
        if (command.is(at, "maxlen")) {
            maxLength = notNegative(command, threshold, "MAXLEN");
        } else {
            minId = StreamId.parse(command.bytes(threshold));
        }
        return threshold + 1;
    }

    private static long notNegative(Command command, int at, String option) {
        long number = command.integer(at);
        if (number < 0) {
            throw new CommandException("ERR The " + option + " argument must be >= 0.");
        }
        return number;
    }

    /** Parses the options of {@code XTRIM}. */
    static StreamTrimOptions of(Command xtrim) {
        StreamTrimOptions trim = new StreamTrimOptions();
        int at = 1;
        while (at < xtrim.count()) {
            int next = trim.read(xtrim, at);
            if (next == at) {
                throw CommandException.syntax();
            }
            at = next;
        }
        if (!trim.trims() && trim.limit <= 0) {
            throw syntax("XTRIM must be called with a trimming strategy");
        }
        trim.check();
        return trim;
    }

    /** Whether {@link #wordsOfVersion5} can describe the trimming: {@code ACKED} leaves gaps, and with {@code ~} ends at a block. */
    boolean isRepeatable() {
        return policy != ReferencePolicy.ACKED || !isApproximate;
    }

    /** Returns options that remove the same entries whatever the blocks are, given the length that the trimming has left. */
    Stream<Object> wordsOfVersion5(long length) {
        if (!trims()) {
            return Stream.of();
        }
        Stream<Object> threshold = isApproximate
                ? Stream.of("MAXLEN", length)
                : minId == null ? Stream.of("MAXLEN", maxLength) : Stream.of("MINID", minId.toString());
        return policy == null || policy == ReferencePolicy.KEEPREF
                ? threshold
                : Stream.concat(threshold, Stream.of(policy.name()));
    }

    /** Validates the combination of options after all options have been parsed. */
    void check() {
        if (limit > 0 && !trims()) {
            throw syntax("LIMIT cannot be used without specifying a trimming strategy");
        }
        if (limit != NONE && !isApproximate) {
            throw syntax("LIMIT cannot be used without the special ~ option");
        }
    }

    private boolean trims() {
        return maxLength != NONE || minId != null;
    }

    private static CommandException syntax(String why) {
        return new CommandException("ERR syntax error, " + why);
    }

    /**
     * Trims a stream.
     *
     * @param perBlock the maximum number of entries in a block; 0 for no limit
     * @param effects receives all changes except the removal of the oldest entries
     * @return the options with which a follower removes those oldest entries; empty if the first entry has stayed
     */
    List<Object> apply(StreamValue stream, long perBlock, StreamEffects effects) {
        long count = minId != null ? stream.rank(minId) : trims() ? Math.max(0, stream.length() - maxLength) : 0;
        if (count == 0) {
            return List.of();
        }
        long before = stream.length();
        long inside = 0;
        if (policy != null && policy != ReferencePolicy.KEEPREF) {
            inside = trimEntryByEntry(stream, policy, maxRemoved(perBlock), effects);
        } else if (isApproximate) {
            stream.trim(stream.blocks().countInWholeBlocks(Math.min(count, maxRemoved(perBlock)), minId));
        } else {
            stream.trim(count);
        }
        if (before - stream.length() == inside) {
            return List.of();
        }
        return inside == 0
                ? List.of("MAXLEN", stream.length())
                : List.of("MINID", stream.firstId().toString());
    }

    private long maxRemoved(long perBlock) {
        if (!isApproximate || limit == 0) {
            return Long.MAX_VALUE;
        }
        long blockSize = perBlock == 0 ? ReplicatedSettings.DEFAULT.streamBlock() : perBlock;
        return limit != NONE
                ? limit
                : DEFAULT_LIMIT_BLOCKS * Math.min(blockSize, MAX_DEFAULT_LIMIT / DEFAULT_LIMIT_BLOCKS);
    }

    /**
     * Trims the entries that a policy releases. As in Redis, {@code ~} only enables the limit, and trimming ends with
     * the first block that is not wholly beyond the threshold.
     *
     * @return the number of entries that were removed behind an entry that stays
     */
    private long trimEntryByEntry(
            StreamValue stream, ReferencePolicy references, long maxRemoved, StreamEffects effects) {
        List<ConsumerGroup> groups = stream.groups();
        groups.forEach(group -> group.describeChanges(effects));
        StreamTrimBlocks blocks = stream.blocks();
        long before = stream.length();
        long kept = 0;
        long inside = 0;
        boolean continues = true;
        while (continues && kept < stream.length()) {
            StreamId first = stream.idAt(kept);
            long block = blocks.blockOf(first);
            long size = blocks.entriesThrough(block) - kept;
            boolean isUnread = references == ReferencePolicy.ACKED
                    && groups.stream().anyMatch(group -> first.isAfter(group.lastDelivered()));
            if (isUnread || before - stream.length() + size > maxRemoved) {
                return inside;
            }
            continues = minId != null ? minId.isAfter(blocks.lastId(block)) : stream.length() - size >= maxLength;
            for (long i = 0; i < size; i++) {
                StreamId id = stream.idAt(kept);
                if (minId != null ? !minId.isAfter(id) : stream.length() <= maxLength) {
                    return inside;
                }
                if (!references.release(groups, id)) {
                    kept++;
                } else if (stream.trim(id) && kept > 0) {
                    inside++;
                    effects.onTrimmedInside(stream, id);
                }
            }
        }
        return inside;
    }
}
