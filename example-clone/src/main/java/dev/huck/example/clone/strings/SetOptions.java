package dev.huck.example.clone.strings;

import dev.huck.example.clone.common.TimeOption;
import dev.huck.example.clone.data.Deadlines;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import org.jspecify.annotations.Nullable;

/** The parsed options of {@code SET} or {@code GETEX}. */
final class SetOptions {
    private final Command command;
    private @Nullable TimeOption time;
    /**
     * The index of the expiry amount argument. As in Redis, the same expiry option may be repeated, and the last
     * occurrence wins.
     */
    private int amount;

    private boolean ifAbsent;
    private boolean ifPresent;
    private boolean returnsOld;
    private boolean keepsDeadline;
    private boolean persists;

    private SetOptions(Command command) {
        this.command = command;
    }

    static SetOptions ofSet(Command set) {
        SetOptions options = new SetOptions(set);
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
                options.takeTime(at++);
            }
            at++;
        }
        return options;
    }

    static SetOptions ofGetex(Command getex) {
        SetOptions options = new SetOptions(getex);
        int at = 1;
        while (at < getex.count()) {
            if (getex.is(at, "persist") && options.time == null) {
                options.persists = true;
            } else {
                options.takeTime(at++);
            }
            at++;
        }
        return options;
    }

    private void takeTime(int at) {
        TimeOption option = TimeOption.of(command, at);
        boolean isOnlyOne = (time == null || time == option) && !keepsDeadline && !persists;
        if (option == null || !isOnlyOne || at + 1 == command.count()) {
            throw CommandException.syntax();
        }
        time = option;
        amount = at + 1;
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
     * Returns the expiry time that the client requested, or {@link Deadlines#NONE}.
     *
     * @param now the current time in milliseconds; 0 to validate the argument independently of the time
     */
    long deadline(long now) {
        return time == null ? Deadlines.NONE : time.deadlineAhead(command.integer(amount), now, command.name());
    }
}
