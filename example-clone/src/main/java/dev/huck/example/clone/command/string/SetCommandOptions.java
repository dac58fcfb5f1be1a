package dev.huck.example.clone.command.string;

import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import org.jspecify.annotations.Nullable;

/** The parsed options of {@code SET}, {@code MSETEX} or {@code GETEX}. */
final class SetCommandOptions {
    private final Command command;
    private @Nullable ExpiryOption time;
    /**
     * The index of the expiry amount argument. As in Redis, the same expiry option may be repeated, and the last
     * occurrence wins.
     */
    private int amountIndex;

    private @Nullable StringComparison comparison;
    private int comparedIndex;
    private boolean ifAbsent;
    private boolean ifPresent;
    private boolean returnsOld;
    private boolean keepsDeadline;
    private boolean persists;

    private SetCommandOptions(Command command) {
        this.command = command;
    }

    static SetCommandOptions ofSet(Command set) {
        return parse(set, 2, true);
    }

    /** Parses the options that follow the key-value pairs of {@code MSETEX}. */
    static SetCommandOptions ofMsetex(Command msetex, int first) {
        return parse(msetex, first, false);
    }

    private static SetCommandOptions parse(Command set, int first, boolean hasOneKey) {
        SetCommandOptions options = new SetCommandOptions(set);
        int at = first;
        while (at < set.count()) {
            if (set.is(at, "nx") && !options.ifPresent) {
                options.ifAbsent = true;
            } else if (set.is(at, "xx") && !options.ifAbsent) {
                options.ifPresent = true;
            } else if (set.is(at, "get") && hasOneKey) {
                options.returnsOld = true;
            } else if (set.is(at, "keepttl") && options.time == null) {
                options.keepsDeadline = true;
            } else if (hasOneKey && StringComparison.of(set, at) != null) {
                options.parseComparison(at++);
            } else {
                options.parseExpiry(at++);
            }
            at++;
        }
        return options;
    }

    private void parseComparison(int at) {
        StringComparison option = StringComparison.of(command, at);
        if (ifAbsent || ifPresent || (comparison != null && comparison != option) || at + 1 == command.count()) {
            throw CommandException.syntax();
        }
        comparison = option;
        comparedIndex = at + 1;
    }

    static SetCommandOptions ofGetex(Command getex) {
        SetCommandOptions options = new SetCommandOptions(getex);
        int at = 1;
        while (at < getex.count()) {
            if (getex.is(at, "persist") && options.time == null) {
                options.persists = true;
            } else {
                options.parseExpiry(at++);
            }
            at++;
        }
        return options;
    }

    private void parseExpiry(int at) {
        ExpiryOption option = ExpiryOption.of(command, at);
        boolean isOnlyOne = (time == null || time == option) && !keepsDeadline && !persists;
        if (option == null || !isOnlyOne || at + 1 == command.count()) {
            throw CommandException.syntax();
        }
        time = option;
        amountIndex = at + 1;
    }

    /** Whether the conditions, such as {@code NX} or {@code IFEQ}, allow replacing a value; null for a missing key. */
    boolean allowsReplacing(ReadContext context, @Nullable StoredValue old) {
        if (old == null ? ifPresent : ifAbsent) {
            return false;
        }
        return comparison == null
                || comparison.holds(
                        context,
                        old == null ? null : old.content(StoredValue.DataType.STRING),
                        command.bytes(comparedIndex));
    }

    /** Whether the reply is the previous value ({@code GET}). */
    boolean returnsOld() {
        return returnsOld;
    }

    /** Whether the key keeps its current TTL ({@code KEEPTTL}). */
    boolean keepsDeadline() {
        return keepsDeadline;
    }

    /** Whether the options set or remove the TTL of the key. */
    boolean changesDeadline() {
        return time != null || persists;
    }

    boolean isRelative() {
        return time != null && time.isRelative();
    }

    /**
     * Returns the expiry time that the client requested, or {@link ExpiryIndex#NONE}.
     *
     * @param now the current time in milliseconds; 0 to validate the argument independently of the time
     */
    long deadline(long now) {
        return time == null
                ? ExpiryIndex.NONE
                : time.positiveDeadline(command.integer(amountIndex), now, command.name());
    }
}
