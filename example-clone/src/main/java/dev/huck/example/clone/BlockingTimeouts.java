package dev.huck.example.clone;

import dev.huck.example.clone.command.blocking.BlockingPops;
import dev.huck.example.clone.command.stream.StreamReadOptions;
import dev.huck.example.clone.command.stream.XreadCommand;
import dev.huck.example.clone.command.transaction.SelectedDatabaseApplier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.stream.IntStream;

/** Rewrites the timeout of a blocking command that is sent again. */
final class BlockingTimeouts {
    /** A timeout of 0 would mean forever. */
    private static final long MIN_MILLIS = 1;

    private BlockingTimeouts() {}

    /** Returns the command with the rest of its timeout; the same command if it has none. */
    static Command shorten(Command command, Duration waited) {
        try {
            if (SelectedDatabaseApplier.isWrapper(command)) {
                return withArguments(command, 2, shorten(command.carried(1), waited));
            }
            return switch (command.name()) {
                case "blpop", "brpop", "brpoplpush", "blmove", "bzpopmin", "bzpopmax" ->
                    shortenSeconds(command, command.count() - 1, waited);
                case "blmpop", "bzmpop" -> shortenSeconds(command, 0, waited);
                case "xread", XreadCommand.BLOCKING_COMMAND, "xreadgroup" -> {
                    StreamReadOptions options = new StreamReadOptions(command);
                    Duration timeout = options.timeout();
                    yield timeout == null || timeout.isZero()
                            ? command
                            : with(command, options.timeoutArgument(), millisLeft(timeout, waited));
                }
                default -> command;
            };
        } catch (CommandException invalid) {
            return command;
        }
    }

    private static Command shortenSeconds(Command command, int at, Duration waited) {
        Duration timeout = command.count() == 0 ? Duration.ZERO : BlockingPops.timeout(command, at);
        return timeout.isZero()
                ? command
                : with(
                        command,
                        at,
                        BigDecimal.valueOf(millisLeft(timeout, waited), 3).toPlainString());
    }

    private static long millisLeft(Duration timeout, Duration waited) {
        return Math.max(MIN_MILLIS, timeout.toMillis() - waited.toMillis());
    }

    private static Command with(Command command, int at, Object argument) {
        return Command.of(
                command.typedName(),
                IntStream.range(0, command.count())
                        .mapToObj(i -> i == at ? argument : command.bytes(i))
                        .toArray());
    }

    private static Command withArguments(Command wrapper, int from, Command carried) {
        return Command.of(
                wrapper.name(),
                IntStream.range(0, wrapper.count())
                        .mapToObj(i -> i < from ? wrapper.bytes(i) : carried.bytes(i - from))
                        .toArray());
    }
}
