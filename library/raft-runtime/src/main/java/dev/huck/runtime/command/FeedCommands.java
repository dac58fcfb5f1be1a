package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.feed.state.ReplicatedFeed;
import dev.huck.runtime.redis.WaitCommand;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** {@code RAFT FEED}: reads the events that writes have emitted, and keeps the positions of named consumers. */
final class FeedCommands {
    private static final int DEFAULT_COUNT = 100;
    private static final int MAX_NAME_BYTES = 200;
    private static final long MIN_RETENTION_BYTES = 1 << 10;

    /** A snapshot counts the events in 31 bits, and each takes at least 64 bytes. */
    private static final long MAX_RETENTION_BYTES = 100L << 30;

    private static final long MAX_HEAP_RETENTION_BYTES =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);

    /** While a state on disk commits, the heap has up to seven copies of the events. */
    private static final long MAX_DISK_STATE_RETENTION_BYTES = MAX_HEAP_RETENTION_BYTES / 8;

    private FeedCommands() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("raft|feed", "Reads the events that committed writes have emitted.");
        table.add(
                CommandSpec.of("raft|feed|read", Arity.arity(3, 9))
                        .help(
                                "Returns the events after a position, each preceded by its own position."
                                        + " Position 0 is before the first event. MAXLEN limits the reply; a longer event is null.",
                                "position",
                                "[COUNT count]",
                                "[BLOCK milliseconds]",
                                "[MAXLEN bytes]"),
                FeedCommands::read);
        table.add(
                CommandSpec.of("raft|feed|info", Arity.arity(2))
                        .help("Returns the feed's range, size and named consumers."),
                (client, command) -> query(client, command, ReplicatedFeed::info));
        table.add(
                CommandSpec.of("raft|feed|position", Arity.arity(3))
                        .check(FeedCommands::checkConsumer)
                        .help("Returns a consumer's stored position, or 0.", "consumer"),
                (client, command) -> query(client, command, feed -> Long.toString(feed.position(command.string(2)))));
        table.add(
                CommandSpec.of("raft|feed|commit", Arity.arity(4))
                        .check(command -> {
                            checkConsumer(command);
                            position(command, 3);
                        })
                        .help(
                                "Stores a consumer's position, unless a later one is stored; returns the stored position.",
                                "consumer",
                                "position"),
                FeedCommands::write);
        table.add(
                CommandSpec.of("raft|feed|forget", Arity.arity(3))
                        .check(FeedCommands::checkConsumer)
                        .help("Deletes a consumer's position; returns 1 if it existed.", "consumer"),
                FeedCommands::write);
        table.add(
                CommandSpec.of("raft|feed|retain", Arity.arity(3), "admin", "audit")
                        .check(FeedCommands::checkRetention)
                        .help("Sets the size beyond which the oldest events are deleted.", "bytes"),
                FeedCommands::retain);
    }

    private static void retain(GroupChannel client, Command command) {
        boolean hasTablesOnDisk = client.runner().tableStore() != null;
        if (command.integer(2) > MAX_DISK_STATE_RETENTION_BYTES
                && client.context().machine().capability(DiskState.class).isPresent()) {
            throw new CommandException("ERR a state on disk copies its events at each commit, so it retains at most "
                    + MAX_DISK_STATE_RETENTION_BYTES + " bytes (1/32 of the heap, and at most 128 MiB)");
        } else if (command.integer(2) > MAX_HEAP_RETENTION_BYTES && !hasTablesOnDisk) {
            throw new CommandException("ERR the retention can be at most " + MAX_HEAP_RETENTION_BYTES
                    + " bytes (a quarter of the heap, and at most 1 GiB), unless the tables are on disk");
        }
        write(client, command);
    }

    private static void read(GroupChannel client, Command command) {
        checkAccess(client);
        long count = DEFAULT_COUNT;
        long maxLength = Long.MAX_VALUE;
        long timeoutNanos = 0;
        for (int i = 3; i < command.count(); i += 2) {
            if (i + 1 < command.count() && command.is(i, "count")) {
                count = command.integer(i + 1);
            } else if (i + 1 < command.count() && command.is(i, "block")) {
                timeoutNanos = WaitCommand.timeoutNanos(command, i + 1);
            } else if (i + 1 < command.count() && command.is(i, "maxlen") && command.integer(i + 1) >= 0) {
                maxLength = command.integer(i + 1);
            } else {
                throw CommandException.syntax();
            }
        }
        if (count < 1) {
            throw new CommandException("ERR the count of events must be at least 1");
        }
        read(client, command, position(command, 2), count, maxLength, timeoutNanos);
    }

    private static void read(
            GroupChannel client, Command command, long after, long count, long maxLength, long timeoutNanos) {
        LongSupplier clock = client.context().clock();
        client.answerWhilePermitted(
                () -> {
                    long since = clock.getAsLong();
                    return client.runner()
                            .feedReader()
                            .read(
                                    after,
                                    count,
                                    maxLength,
                                    () -> WaitCommand.isExpired(client, clock.getAsLong() - since, timeoutNanos));
                },
                command,
                ConnectionPrincipal::mayReadAllKeys);
    }

    private static void query(GroupChannel client, Command command, Function<ReplicatedFeed, Object> query) {
        checkAccess(client);
        client.answerLater(() -> client.runner().feedReader().query(query), command);
    }

    private static void write(GroupChannel client, Command command) {
        checkAccess(client);
        if (!client.caller().mayUseAllKeys()) {
            throw new CommandException(
                    "NOPERM changing the feed's consumers or retention needs a user with the key pattern ~*");
        }
        NodeStatus status = client.context().cluster().status();
        if (!status.members().isEmpty() && status.configuration().protocol() < ReplicatedFeed.MIN_PROTOCOL) {
            throw new CommandException("ERR this command needs peer protocol " + ReplicatedFeed.MIN_PROTOCOL
                    + ": upgrade all nodes, and let the versions rise");
        }
        client.write(command);
    }

    private static void checkAccess(GroupChannel client) {
        if (!client.caller().mayReadAllKeys()) {
            throw new CommandException(
                    "NOPERM events may concern any key, so the feed needs a user with the key pattern ~* or %R~*");
        }
        if (client.runner().directory().get().isSharded()) {
            throw new CommandException(
                    "ERR each shard has its own feed: select a shard, as with RAFT GROUP USE shard-0");
        }
    }

    private static long position(Command command, int argument) {
        long position = command.integer(argument);
        if (position < 0) {
            throw new CommandException("ERR a position is that of an event, or 0 for the feed's beginning");
        }
        return position;
    }

    private static void checkConsumer(Command command) {
        if (command.length(2) == 0
                || command.length(2) > MAX_NAME_BYTES
                || !Arrays.equals(command.bytes(2), command.string(2).getBytes(StandardCharsets.UTF_8))) {
            throw new CommandException(
                    "ERR a consumer's name must have from 1 to " + MAX_NAME_BYTES + " bytes of UTF-8");
        }
    }

    private static void checkRetention(Command command) {
        long bytes = command.string(2).matches("\\d{1,18}") ? command.integer(2) : 0;
        if (bytes < MIN_RETENTION_BYTES || bytes > MAX_RETENTION_BYTES) {
            throw new CommandException("ERR the retention must be a number of bytes, without a unit, from "
                    + MIN_RETENTION_BYTES + " to " + MAX_RETENTION_BYTES);
        }
    }
}
