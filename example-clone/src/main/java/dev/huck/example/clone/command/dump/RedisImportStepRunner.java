package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.command.support.DiscardingReply;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.command.support.TransactionBuiltins;
import dev.huck.example.clone.store.CommandVersionGate;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.internal.HashSlot;
import dev.huck.raft.api.internal.Texts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one import step. All of the commands succeeded on the source server, so an error means that the
 * copy has diverged.
 */
final class RedisImportStepRunner {
    private static final int MAX_ERROR_TEXT_LENGTH = 200;

    private static final int FLUSH_BATCH_KEYS = 1_000;

    private final Database database;
    private final ReadyKeys readyKeys;
    private final CommandTable common;

    RedisImportStepRunner(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
        common = TransactionBuiltins.table(database);
    }

    /**
     * Runs the commands of a step, and stops at the first command that fails.
     *
     * @param encoded the concatenated commands, in the encoding of the log
     * @return the reason why a command failed; null if all commands succeeded
     * @throws CommandException if a command is unknown, in which case no command has run
     */
    @Nullable
    String run(WriteContext context, byte[] encoded, CommandTable commands) throws IOException {
        List<Command> parts = decode(context, encoded, commands);
        WriteContext nonExpiring = new NonExpiringContext(context);
        int selected = database.selected();
        boolean inTransaction = readyKeys.inTransaction();
        readyKeys.inTransaction(true);
        try {
            for (Command part : parts) {
                String error = isSlotFlush(context, part)
                        ? flushSlots(nonExpiring, part, commands)
                        : run(nonExpiring, part, tableOf(part, commands));
                if (error != null) {
                    String key = part.count() == 0 ? "" : " " + printable(part.string(0));
                    return "the copy can't go on, as '" + part.name() + key + "' has failed in database "
                            + database.selected() + ": " + printable(error);
                }
            }
            return null;
        } finally {
            readyKeys.inTransaction(inTransaction);
            database.select(selected);
        }
    }

    private static @Nullable String run(WriteContext context, Command part, CommandTable table) throws IOException {
        DiscardingReply reply = new DiscardingReply();
        try {
            CommandVersionGate.run(table, context, part, reply);
            return reply.error();
        } catch (CommandException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static boolean isSlotFlush(WriteContext context, Command part) {
        return part.name().equals(RedisImportCommands.FLUSH_SLOTS)
                && part.count() == 2
                && context.version() >= CommandVersionGate.NODE_LIMITS_VERSION;
    }

    private @Nullable String flushSlots(WriteContext context, Command flush, CommandTable commands) throws IOException {
        long first = flush.integer(0);
        long last = flush.integer(1);
        List<byte[]> keys = new ArrayList<>();
        String error = null;
        for (byte[] from = {}; error == null; from = keys.get(keys.size() - 1)) {
            keys.clear();
            database.visit(context, from, (key, kind) -> {
                int slot = HashSlot.of(key);
                return slot < first || slot > last || (keys.add(key) && keys.size() < FLUSH_BATCH_KEYS);
            });
            if (keys.isEmpty()) {
                break;
            }
            error = run(context, Command.of("del", keys.toArray()), commands);
        }
        return error;
    }

    private CommandTable tableOf(Command part, CommandTable commands) {
        return common.contains(part.name()) ? common : commands;
    }

    private List<Command> decode(WriteContext context, byte[] encoded, CommandTable commands) {
        List<Command> parts = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
            Command part;
            try {
                part = Command.decode(in);
            } catch (IllegalArgumentException e) {
                throw new CommandException("ERR the step is damaged: " + e.getMessage());
            }
            CommandSpec spec = tableOf(part, commands).spec(part);
            boolean isTooNew = CommandVersionGate.lacksCommand(context, part);
            if (!isSlotFlush(context, part)
                    && (spec == null
                            || isTooNew
                            || spec.flags().contains("admin")
                            || spec.flags().contains("internal"))) {
                throw new CommandException(
                        "ERR the source has sent '" + printable(part.name()) + "', which Huck lacks");
            }
            parts.add(part);
        }
        return parts;
    }

    private static String printable(String text) {
        return Texts.shortened(text, MAX_ERROR_TEXT_LENGTH).replaceAll("\\p{Cc}", "?");
    }

    /**
     * A write context in which no key has expired. The key existed when the source server ran the command, however long
     * ago, and the source sends its own delete when a key expires.
     */
    record NonExpiringContext(WriteContext write) implements WriteContext, ReadOnlyMode.ImportContext {
        @Override
        public boolean isPast(long nanos) {
            return false;
        }

        @Override
        public long index() {
            return write.index();
        }

        @Override
        public long nanos() {
            return write.nanos();
        }

        @Override
        public long term() {
            return write.term();
        }

        @Override
        public int ordinal() {
            return write.ordinal();
        }

        @Override
        public int version() {
            return write.version();
        }

        @Override
        public RandomGenerator random() {
            return write.random();
        }

        @Override
        public void signal(byte[] topic) {
            write.signal(topic);
        }

        @Override
        public void signalAll(byte[] topic) {
            write.signalAll(topic);
        }

        @Override
        public void publish(byte[] channel, byte[] message) {
            write.publish(channel, message);
        }

        @Override
        public void publishToShard(byte[] channel, byte[] message, Reply reply) {
            write.publishToShard(channel, message, reply);
        }
    }
}
