package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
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

    /**
     * Parses one trimming option.
     *
     * @return the index of the next argument, or {@code at} if the argument is not a trimming option
     */
    int read(Command command, int at) {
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
     * Trims a stream, and returns the number of removed entries.
     *
     * @param perBlock the maximum number of entries in a block; 0 for no limit
     */
    long apply(StreamValue stream, long perBlock) {
        long count = minId != null ? stream.rank(minId) : trims() ? Math.max(0, stream.length() - maxLength) : 0;
        if (isApproximate && count > 0) {
            long usual = DEFAULT_LIMIT_BLOCKS
                    * Math.min(
                            perBlock == 0 ? ReplicatedSettings.DEFAULT.streamBlock() : perBlock,
                            MAX_DEFAULT_LIMIT / DEFAULT_LIMIT_BLOCKS);
            count = limit == 0 ? count : Math.min(count, limit == NONE ? usual : limit);
            count = stream.blocks().countInWholeBlocks(count, minId);
        }
        stream.trim(count);
        return count;
    }
}
