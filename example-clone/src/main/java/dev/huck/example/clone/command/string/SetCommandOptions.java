package dev.huck.example.clone.command.string;

import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import org.jspecify.annotations.Nullable;

/** The parsed options of {@code SET} or {@code GETEX}. */
final class SetCommandOptions {
    private final Command command;
    private @Nullable ExpiryOption time;
    /**
     * The index of the expiry amount argument. As in Redis, the same expiry option may be repeated, and the last
     * occurrence wins.
     */
    private int amountIndex;

    private boolean ifAbsent;
    private boolean ifPresent;
    private boolean returnsOld;
    private boolean keepsDeadline;
    private boolean persists;

    private SetCommandOptions(Command command) {
        this.command = command;
    }

    static SetCommandOptions ofSet(Command set) {
        SetCommandOptions options = new SetCommandOptions(set);
        int at = 2;
        while (at < set.count()) {
            if (set.is(at, "nx") && !options.ifPresent) {
                options.ifAbsent = true;
            } else if (set.is(at, "xx") && !options.ifAbsent) {
                options.ifPresent = true;
            } else if (set.is(at, "get")) {
                options.returnsOld = true;
            } else if (set.is(at, "keepttl") && options.time == null) {
                options.keepsDeadline = true;
            } else {
                options.parseExpiry(at++);
            }
            at++;
        }
        return options;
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

    /** Whether the value is set only if the key does not exist ({@code NX}). */
    boolean ifAbsent() {
        return ifAbsent;
    }

    /** Whether the value is set only if the key exists ({@code XX}). */
    boolean ifPresent() {
        return ifPresent;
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
