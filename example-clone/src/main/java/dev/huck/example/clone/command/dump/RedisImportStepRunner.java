package dev.huck.example.clone.command.dump;

import dev.huck.common.HashSlot;
import dev.huck.common.StandaloneWriteContext;
import dev.huck.common.Texts;
import dev.huck.example.clone.command.stream.StreamPieceCommand;
import dev.huck.example.clone.command.support.DiscardingReply;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.command.support.TransactionBuiltins;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisWriteContext;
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
    private final StandbyCopy copy;

    RedisImportStepRunner(Database database, ReadyKeys readyKeys, StandbyCopy copy) {
        this.copy = copy;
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
        check(context, encoded, commands);
        boolean isHidden = copy.state().isHidden();
        WriteContext nonExpiring = new NonExpiringContext(context, isHidden);
        int selected = database.selected();
        boolean inTransaction = readyKeys.inTransaction();
        readyKeys.inTransaction(true);
        if (isHidden) {
            copy.useHidden(true);
        }
        try {
            // The commands are decoded again, because a list of very many could take several times their length.
            for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
                Command part = Command.decode(in);
                if (isRecord(context, part)) {
                    record(part);
                    continue;
                }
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
            if (isHidden) {
                copy.useHidden(false);
            }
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

    private static boolean isRecord(WriteContext context, Command part) {
        return (part.name().equals(RedisImportCommands.RECORD_SOURCE)
                        || part.name().equals(RedisImportCommands.RECORD_WARNING))
                && part.count() == 1
                && part.length(0) <= RedisImportCommands.MAX_NOTE_BYTES
                && !CommandVersionGate.isBeforeRedis8(context);
    }

    private void record(Command part) {
        String text = part.string(0).replaceAll("\\p{Cc}", "?");
        if (part.name().equals(RedisImportCommands.RECORD_SOURCE)) {
            copy.setSource(text);
        } else {
            copy.setWarning(text);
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

    private void check(WriteContext context, byte[] encoded, CommandTable commands) {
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
                    && !isRecord(context, part)
                    && (spec == null
                            || isTooNew
                            || spec.flags().contains("admin")
                            || (spec.flags().contains("internal")
                                    && !part.name().equals(StreamPieceCommand.NAME)))) {
                throw new CommandException(
                        "ERR the source has sent '" + printable(part.name()) + "', which Huck lacks");
            }
        }
    }

    private static String printable(String text) {
        return Texts.shortened(text, MAX_ERROR_TEXT_LENGTH).replaceAll("\\p{Cc}", "?");
    }

    /**
     * A write context in which no key has expired. The key existed when the source server ran the command, however long
     * ago, and the source sends its own delete when a key expires.
     */
    static final class NonExpiringContext extends StandaloneWriteContext implements ReadOnlyMode.ImportContext {
        private final WriteContext write;
        private final boolean isHidden;

        /** @param isHidden whether the write goes into hidden databases, of which no blocked client or subscriber may hear */
        NonExpiringContext(WriteContext write, boolean isHidden) {
            this.write = write;
            this.isHidden = isHidden;
        }

        NonExpiringContext(WriteContext write) {
            this(write, false);
        }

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
        public long leadNanos() {
            return write.leadNanos();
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
            if (!isHidden) {
                write.signal(topic);
            }
        }

        @Override
        public void signalAll(byte[] topic) {
            if (!isHidden) {
                write.signalAll(topic);
            }
        }

        @Override
        public void publish(byte[] channel, byte[] message) {
            if (!isHidden) {
                write.publish(channel, message);
            }
        }

        @Override
        public void publishToShard(byte[] channel, byte[] message, Reply reply) {
            if (isHidden) {
                reply.integer(0);
            } else {
                RedisWriteContext.of(write).publishToShard(channel, message, reply);
            }
        }
    }
}
