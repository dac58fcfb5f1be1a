package dev.huck.runtime.entry;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The position of a command in the log, which identifies the command.
 *
 * @param index the index of the command's entry
 * @param ordinal the command's position within the entry
 */
public record CommandPosition(long index, int ordinal) implements Comparable<CommandPosition> {
    private static final Comparator<CommandPosition> ORDER =
            Comparator.comparingLong(CommandPosition::index).thenComparingInt(CommandPosition::ordinal);

    private static final int ORDINAL_BITS = 20;

    /** Returns the index and the ordinal packed into one number; 0 if they are too large to fit. */
    public long packed() {
        boolean fits = index < 1L << (Long.SIZE - 1 - ORDINAL_BITS) && ordinal < 1 << ORDINAL_BITS;
        return fits ? index << ORDINAL_BITS | ordinal : 0;
    }

    /** Returns the position that {@link #packed} has encoded; null for 0. */
    public static @Nullable CommandPosition unpacked(long packed) {
        return packed == 0
                ? null
                : new CommandPosition(packed >>> ORDINAL_BITS, (int) (packed & ((1 << ORDINAL_BITS) - 1)));
    }

    @Override
    public int compareTo(CommandPosition other) {
        return ORDER.compare(this, other);
    }
}
