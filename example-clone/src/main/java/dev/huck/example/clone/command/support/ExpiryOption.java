package dev.huck.example.clone.command.support;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import org.jspecify.annotations.Nullable;

/** The four ways in which a client can specify when a key expires, named like the options of {@code SET}. */
public enum ExpiryOption {
    /** The key expires after the given number of seconds. */
    EX(1_000, true),
    /** The key expires after the given number of milliseconds. */
    PX(1, true),
    /** The key expires at the given Unix time in seconds. */
    EXAT(1_000, false),
    /** The key expires at the given Unix time in milliseconds. */
    PXAT(1, false);

    private static final ExpiryOption[] ALL = values();

    private final long unit;
    private final boolean isRelative;

    ExpiryOption(long unit, boolean isRelative) {
        this.unit = unit;
        this.isRelative = isRelative;
    }

    /** Whether the client gives a TTL, and not a date. */
    public boolean isRelative() {
        return isRelative;
    }

    /** Returns the expiry option that an argument names, or null if the argument is not an expiry option. */
    public static @Nullable ExpiryOption of(Command command, int argument) {
        for (ExpiryOption option : ALL) {
            if (command.is(argument, option.name())) {
                return option;
            }
        }
        return null;
    }

    /**
     * Converts the client's argument to an absolute expiry time in milliseconds, which may be in the past.
     *
     * @param amount the number that the client sent
     * @param now the current time in milliseconds; 0 to validate the argument independently of the time
     * @param command the command name, for the error message
     * @throws CommandException if the expiry time in milliseconds overflows a {@code long}
     */
    public long deadline(long amount, long now, String command) {
        long base = isRelative ? now : 0;
        if (amount > Long.MAX_VALUE / unit || amount < Long.MIN_VALUE / unit || amount * unit > Long.MAX_VALUE - base) {
            throw invalid(command);
        }
        return amount * unit + base;
    }

    /** Like {@link #deadline}, but rejects an amount of zero or less, as commands that set a value do. */
    public long positiveDeadline(long amount, long now, String command) {
        if (amount <= 0) {
            throw invalid(command);
        }
        return deadline(amount, now, command);
    }

    /** Converts an absolute expiry time in milliseconds to this option's unit. The result is never negative. */
    public long amountRoundedUp(long deadline, long now) {
        return (Math.max(0, deadline - (isRelative ? now : 0)) + unit - 1) / unit;
    }

    /** Returns the error for an expiry time that is out of range. */
    public static CommandException invalid(String command) {
        return new CommandException("ERR invalid expire time in '" + command + "' command");
    }
}
