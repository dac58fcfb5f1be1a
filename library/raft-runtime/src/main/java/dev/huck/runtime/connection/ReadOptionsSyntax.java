package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import java.time.Duration;
import java.util.Locale;

/** The syntax of {@code RAFT READ}, which sets the read options of a {@link ClientSession}. */
public final class ReadOptionsSyntax {
    private ReadOptionsSyntax() {}

    static boolean isChange(Command command) {
        return command.name().equals("raft") && command.count() >= 2 && command.is(0, "read");
    }

    /** Returns the options that the command sets, or throws {@link CommandException}. */
    public static ReadOptions parse(Command command) {
        ReadOptions options = parseLevel(command.string(1));
        int at = 2;
        while (at + 1 < command.count()) {
            String name = command.string(at).toLowerCase(Locale.ROOT);
            long value = command.integer(at + 1);
            if (value < 0) {
                throw new CommandException("ERR value is out of range, must be positive");
            }
            if (name.equals("maxstale") && options.consistency() == Consistency.LOW) {
                options = options.maxStale(Duration.ofMillis(value));
            } else if (name.equals("minindex") && options.consistency() != null) {
                options = options.minIndex(value);
            } else {
                throw new CommandException("ERR syntax error");
            }
            at += 2;
        }
        if (at < command.count()) {
            throw new CommandException("ERR syntax error");
        }
        return options;
    }

    private static ReadOptions parseLevel(String level) {
        return switch (level.toLowerCase(Locale.ROOT)) {
            case "low" -> ReadOptions.at(Consistency.LOW);
            case "medium" -> ReadOptions.at(Consistency.MEDIUM);
            case "high" -> ReadOptions.at(Consistency.HIGH);
            case "default" -> ReadOptions.DEFAULT;
            default -> throw new CommandException("ERR syntax error");
        };
    }
}
