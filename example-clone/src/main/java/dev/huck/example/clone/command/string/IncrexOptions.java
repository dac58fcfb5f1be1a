package dev.huck.example.clone.command.string;

import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import org.jspecify.annotations.Nullable;

/** The parsed options of {@code INCREX}. They are validated in the order in which Redis reports their errors. */
final class IncrexOptions {
    private static final int ABSENT = -1;

    /** A {@link LongDouble} holds every {@code long} exactly, so integers need no bounds of their own. */
    LongDouble increment = LongDouble.of(1);

    final LongDouble lowerBound;
    final LongDouble upperBound;
    boolean isFloat;
    boolean saturates;

    private final Command command;
    private boolean hasIncrement;
    private int lowerIndex = ABSENT;
    private int upperIndex = ABSENT;
    private @Nullable ExpiryOption time;
    private int amountIndex;
    private boolean persists;
    private boolean keepsExistingDeadline;

    IncrexOptions(Command increx) {
        command = increx;
        int at = 1;
        while (at < command.count()) {
            at += read(at);
        }
        lowerBound = lowerIndex != ABSENT
                ? number(lowerIndex, "LBOUND")
                : isFloat ? LongDouble.MAX_VALUE.negate() : LongDouble.of(Long.MIN_VALUE);
        upperBound = upperIndex != ABSENT
                ? number(upperIndex, "UBOUND")
                : isFloat ? LongDouble.MAX_VALUE : LongDouble.of(Long.MAX_VALUE);
        if (lowerBound.exceeds(upperBound)) {
            throw new CommandException("ERR LBOUND can't be greater than UBOUND");
        }
        if (keepsExistingDeadline && time == null) {
            throw new CommandException("ERR ENX flag requires an expiration");
        }
        deadline(ExpiryIndex.NONE, 0);
    }

    /** Parses one option, and returns the number of its arguments. */
    private int read(int at) {
        if (command.is(at, "saturate") && !saturates) {
            saturates = true;
        } else if (command.is(at, "enx") && !keepsExistingDeadline && !persists) {
            keepsExistingDeadline = true;
        } else if (command.is(at, "persist") && !keepsExistingDeadline && !persists && time == null) {
            persists = true;
        } else if (at + 1 < command.count()) {
            readWithValue(at);
            return 2;
        } else {
            throw CommandException.syntax();
        }
        return 1;
    }

    private void readWithValue(int at) {
        if ((command.is(at, "byint") || command.is(at, "byfloat")) && !hasIncrement) {
            hasIncrement = true;
            isFloat = command.is(at, "byfloat");
            increment = number(at + 1, "Increment");
            if (increment.isInfinite()) {
                throw new CommandException("ERR BYFLOAT increment cannot be Infinity");
            }
        } else if (command.is(at, "lbound") && lowerIndex == ABSENT) {
            lowerIndex = at + 1;
        } else if (command.is(at, "ubound") && upperIndex == ABSENT) {
            upperIndex = at + 1;
        } else if (ExpiryOption.of(command, at) != null && time == null && !persists) {
            time = ExpiryOption.of(command, at);
            amountIndex = at + 1;
        } else {
            throw CommandException.syntax();
        }
    }

    private LongDouble number(int at, String name) {
        try {
            return isFloat ? LongDouble.parse(command.bytes(at)) : LongDouble.of(command.integer(at));
        } catch (CommandException e) {
            throw new CommandException(
                    "ERR " + name + (isFloat ? " is not a valid float" : " is not an integer or out of range"));
        }
    }

    boolean isRelative() {
        return time != null && time.isRelative();
    }

    /** Whether the command gives a key with this expiry time a new one. */
    boolean setsDeadline(long current) {
        return time != null && !(keepsExistingDeadline && current != ExpiryIndex.NONE);
    }

    /**
     * Returns the expiry time that the key has after the command, or {@link ExpiryIndex#NONE}.
     *
     * @param now the current time in milliseconds; 0 to validate the argument independently of the time
     */
    long deadline(long current, long now) {
        long wanted =
                time == null ? ExpiryIndex.NONE : time.positiveDeadline(command.integer(amountIndex), now, "increx");
        return setsDeadline(current) || persists ? wanted : current;
    }
}
