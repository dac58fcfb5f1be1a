package dev.huck.example.clone.command.string;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.List;

/** The operations of {@code BITOP}. */
enum BitopOperator {
    AND,
    OR,
    XOR,
    NOT,
    /** The bits of the first string that no other string has. */
    DIFF,
    /** The bits of the other strings that the first string lacks. */
    DIFF1,
    /** The bits of the first string that another string has too. */
    ANDOR,
    /** The bits that exactly one string has. */
    ONE;

    private static final BitopOperator[] ALL = values();

    static BitopOperator of(Command bitop) {
        for (BitopOperator operator : ALL) {
            if (bitop.is(0, operator.name())) {
                operator.checkSources(bitop.count() - 2);
                return operator;
            }
        }
        throw CommandException.syntax();
    }

    private void checkSources(int count) {
        if (this == NOT && count != 1) {
            throw new CommandException("ERR BITOP NOT must be called with a single source key.");
        }
        if ((this == DIFF || this == DIFF1 || this == ANDOR) && count < 2) {
            throw new CommandException("ERR BITOP " + name() + " must be called with at least two source keys.");
        }
    }

    /** Combines the strings bit by bit. Shorter strings are padded with zeros to the length of the longest. */
    byte[] apply(List<byte[]> strings, int length) {
        List<byte[]> first = strings.subList(0, 1);
        List<byte[]> others = strings.subList(1, strings.size());
        return switch (this) {
            case AND, OR, XOR -> fold(Arrays.copyOf(strings.get(0), length), others);
            case NOT -> fold(new byte[length], first);
            case DIFF, DIFF1, ANDOR -> fold(OR.apply(others, length), first);
            case ONE -> exactlyOne(strings, length);
        };
    }

    private byte[] fold(byte[] result, List<byte[]> strings) {
        for (byte[] string : strings) {
            for (int i = 0; i < result.length; i++) {
                result[i] = (byte) combine(result[i], i < string.length ? string[i] : 0);
            }
        }
        return result;
    }

    private int combine(int result, int next) {
        return switch (this) {
            case AND, ANDOR -> result & next;
            case OR -> result | next;
            case XOR, ONE -> result ^ next;
            case NOT -> ~next;
            case DIFF -> ~result & next;
            case DIFF1 -> result & ~next;
        };
    }

    private static byte[] exactlyOne(List<byte[]> strings, int length) {
        byte[][] all = strings.toArray(new byte[0][]);
        byte[] result = new byte[length];
        for (int i = 0; i < length; i++) {
            int once = 0;
            int again = 0;
            for (byte[] string : all) {
                int bits = i < string.length ? string[i] : 0;
                again |= once & bits;
                once |= bits;
            }
            result[i] = (byte) (once & ~again);
        }
        return result;
    }
}
