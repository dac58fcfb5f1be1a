package dev.huck.example.clone.command.string;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** {@code LCS}, which finds the longest common subsequence of two strings. */
public final class LcsCommand {
    /**
     * The limit of Redis on the product of the two string lengths, because Redis needs four bytes for each pair of
     * positions.
     */
    private static final long MAX_PAIRS = StoredValue.MAX_LENGTH / 4;

    private static final byte[] EMPTY = {};

    private final Database database;

    public LcsCommand(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("string", "@string");
        table.read(
                "lcs",
                atLeast(2),
                this::lcs,
                spec -> spec.keys(KeySpec.range(1, 2, 1).access("RO", "access"))
                        .help(
                                "Returns the longest common subsequence of two strings.",
                                "key1",
                                "key2",
                                "[LEN]",
                                "[IDX]",
                                "[MINMATCHLEN min-match-len]",
                                "[WITHMATCHLEN]"));
    }

    private record LcsOptions(boolean length, boolean withIndexes, boolean lengths, long minMatchLength) {
        static LcsOptions of(Command command) {
            boolean length = false;
            boolean withIndexes = false;
            boolean lengths = false;
            long minMatchLength = 0;
            for (int at = 2; at < command.count(); at++) {
                if (command.is(at, "idx")) {
                    withIndexes = true;
                } else if (command.is(at, "len")) {
                    length = true;
                } else if (command.is(at, "withmatchlen")) {
                    lengths = true;
                } else if (command.is(at, "minmatchlen") && at + 1 < command.count()) {
                    minMatchLength = command.integer(++at);
                } else {
                    throw CommandException.syntax();
                }
            }
            if (length && withIndexes) {
                throw new CommandException("ERR If you want both the length and indexes, please just use IDX.");
            }
            return new LcsOptions(length, withIndexes, lengths, minMatchLength);
        }
    }

    /** A run of consecutive bytes that occurs in both strings. */
    private record LcsMatch(int inOne, int inOther, int length) {

        void write(boolean withLength, Reply reply) {
            reply.array(withLength ? 3 : 2);
            write(inOne, reply);
            write(inOther, reply);
            if (withLength) {
                reply.integer(length);
            }
        }

        private void write(int start, Reply reply) {
            reply.array(2);
            reply.integer(start);
            reply.integer(start + length - 1);
        }
    }

    private void lcs(ReadContext context, Command command, Reply reply) {
        byte[] one = string(context, command.bytes(0));
        byte[] other = string(context, command.bytes(1));
        LcsOptions options = LcsOptions.of(command);
        if ((one.length + 1L) * (other.length + 1L) > MAX_PAIRS) {
            throw new CommandException("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
        }
        // The algorithm needs two rows of lengths, and one bit for each pair of positions in a bit set that doubles as
        // it grows.
        database.memoryGuard().checkTemporary((other.length + 1L) * (2 * Integer.BYTES + one.length / 4));
        List<LcsMatch> matches = matches(one, other);
        int length = matches.stream().mapToInt(LcsMatch::length).sum();
        if (options.withIndexes) {
            List<LcsMatch> shown = matches.stream()
                    .filter(match -> match.length >= options.minMatchLength)
                    .toList();
            reply.map(2);
            reply.text("matches");
            reply.array(shown.size());
            shown.forEach(match -> match.write(options.lengths, reply));
            reply.text("len");
            reply.integer(length);
        } else if (options.length) {
            reply.integer(length);
        } else {
            reply.bulk(bytes(one, matches, length));
        }
    }

    private byte[] string(ReadContext context, byte[] key) {
        StoredValue value = database.find(context, key);
        if (value != null && value.kind() != StoredValue.DataType.STRING) {
            throw new CommandException("ERR The specified keys must contain string values");
        }
        return value == null ? EMPTY : value.content();
    }

    /** Returns the runs that form the longest common subsequence, last run first. */
    private static List<LcsMatch> matches(byte[] one, byte[] other) {
        BitSet shortens = shortens(one, other);
        List<LcsMatch> matches = new ArrayList<>();
        int i = one.length;
        int j = other.length;
        while (i > 0 && j > 0) {
            int length = 0;
            while (i > 0 && j > 0 && one[i - 1] == other[j - 1]) {
                i--;
                j--;
                length++;
            }
            if (length > 0) {
                matches.add(new LcsMatch(i, j, length));
            } else if (shortens.get(i * (other.length + 1) + j)) {
                i--;
            } else {
                j--;
            }
        }
        return matches;
    }

    /**
     * Computes, for each pair of prefixes, whether dropping the last byte of the first prefix leaves a longer common
     * subsequence than dropping the last byte of the second prefix.
     */
    private static BitSet shortens(byte[] one, byte[] other) {
        int width = other.length + 1;
        BitSet shortens = new BitSet();
        int[] before = new int[width];
        int[] lengths = new int[width];
        for (int i = 1; i <= one.length; i++) {
            for (int j = 1; j < width; j++) {
                if (one[i - 1] == other[j - 1]) {
                    lengths[j] = before[j - 1] + 1;
                } else {
                    lengths[j] = Math.max(before[j], lengths[j - 1]);
                    if (before[j] > lengths[j - 1]) {
                        shortens.set(i * width + j);
                    }
                }
            }
            int[] next = before;
            before = lengths;
            lengths = next;
        }
        return shortens;
    }

    private static byte[] bytes(byte[] one, List<LcsMatch> matches, int length) {
        byte[] common = new byte[length];
        int end = length;
        for (LcsMatch match : matches) {
            end -= match.length;
            System.arraycopy(one, match.inOne, common, end, match.length);
        }
        return common;
    }
}
