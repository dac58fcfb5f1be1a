package dev.huck.example.clone.command.transaction;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.command.support.TransactionBuiltins;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.redis.RedisCaller;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * The transaction state of one connection: its watched keys and the commands queued since {@code MULTI}. Only the
 * connection's thread uses this state.
 */
public final class ClientTransaction implements RedisCaller.Transaction {
    /** The limit on the total size of the queued commands, which stay in memory until they become one log entry. */
    private static final long MAX_BYTES = 64 << 20;

    /** The approximate heap overhead of a queued command or watched key. */
    private static final int OBJECT_OVERHEAD_BYTES = 100;

    /** The keys of one {@code WATCH} command, and the time since which they are watched. */
    static final class WatchedKeys {
        private final List<byte[]> keys = new ArrayList<>();
        private final int database;
        private volatile long since;
        private volatile boolean isExact;

        private WatchedKeys(int database, long since) {
            this.database = database;
            this.since = since;
        }

        /**
         * Sets the exact start time of the watch, after which the client sees no older data. Any thread may call this
         * method, but only a single thread.
         */
        void since(long nanos) {
            since = Math.max(since, nanos);
            isExact = true;
        }
    }

    private final List<WatchedKeys> watches = new ArrayList<>();
    private final List<Command> queued = new ArrayList<>();
    /** For each queued command that a read has to accept, whether the read has done so. */
    private final List<AtomicBoolean> confirmations = new ArrayList<>();

    private int watchedKeyCount;
    private boolean isOpen;
    /** The encoded size of the queued commands in the log. */
    private long length;
    /** The heap memory that the queued commands and watched keys hold. */
    private long heldBytes;

    private boolean isAborted;

    /**
     * Starts to queue commands, for {@code MULTI}.
     *
     * @throws CommandException if a transaction is already open
     */
    void begin() {
        if (isOpen) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        isOpen = true;
    }

    /** Whether the connection has sent {@code MULTI}, so that its commands are queued. */
    boolean isOpen() {
        return isOpen;
    }

    /**
     * Queues a command.
     *
     * @throws CommandException if the queued commands are too large for one log entry or for the node's memory budget
     */
    public void add(Caller caller, Command command) {
        if (isAborted) {
            return;
        }
        length += command.encodedLength();
        if (length > MAX_BYTES) {
            fail(caller);
            throw new CommandException("ERR the transaction is longer than " + (MAX_BYTES >> 20) + " MB");
        }
        Command kept = detachFromBuffer(TransactionBuiltins.forLog(command));
        queued.add(kept);
        hold(caller, kept.heldBytes() + OBJECT_OVERHEAD_BYTES);
    }

    /** Makes {@code EXEC} fail unless the returned action has run by then. Any thread may run the action. */
    Runnable requireConfirmation() {
        AtomicBoolean isConfirmed = new AtomicBoolean();
        if (!isAborted) {
            confirmations.add(isConfirmed);
        }
        return () -> isConfirmed.set(true);
    }

    /** Whether all actions of {@link #requireConfirmation} have run. */
    boolean isConfirmed() {
        return confirmations.stream().allMatch(AtomicBoolean::get);
    }

    private void hold(Caller caller, long more) {
        heldBytes += more;
        if (!RedisCaller.of(caller).holds(heldBytes)) {
            abort(caller);
            throw new CommandException(
                    "BUSY what this node's clients watch, and have collected for EXEC, takes too much memory"
                            + " (half of --memory-budget); EXEC will do nothing");
        }
    }

    /**
     * Copies a command if it pins a much larger buffer. A client's commands are slices of a shared network read buffer.
     */
    private static Command detachFromBuffer(Command command) {
        int length = command.encodedLength();
        if (command.heldBytes() - command.ownBytes() <= length + length / 8) {
            return command;
        }
        ByteBuffer copy = ByteBuffer.allocate(length);
        command.encode(copy);
        return Command.decode(copy.flip());
    }

    /** Makes {@code EXEC} fail because a command could not be queued. Does nothing outside of a transaction. */
    void fail(Caller caller) {
        if (isOpen()) {
            abort(caller);
        }
    }

    private void abort(Caller caller) {
        isAborted = true;
        queued.clear();
        confirmations.clear();
        watches.clear();
        watchedKeyCount = 0;
        heldBytes = 0;
        RedisCaller.of(caller).holds(0);
    }

    @Override
    public int queuedCommands() {
        return isOpen ? queued.size() : -1;
    }

    @Override
    public int watchedKeys() {
        return watchedKeyCount;
    }

    /** Returns the first key that a client watches. */
    public static Optional<byte[]> firstWatchedKey(Caller caller) {
        return RedisCaller.of(caller).attachment() instanceof ClientTransaction transaction
                ? transaction.watches.stream().findFirst().map(watch -> watch.keys.get(0))
                : Optional.empty();
    }

    boolean isAborted() {
        return isAborted;
    }

    /**
     * Adds the keys of a {@code WATCH} command.
     *
     * @param since a provisional start time, which is not later than the current time
     * @return the watch, on which the exact start time is set later
     * @throws CommandException if the keys exceed the node's memory budget, in which case {@code EXEC} will fail
     */
    WatchedKeys watch(Caller caller, Command watch, long since) {
        WatchedKeys keys = new WatchedKeys(RedisCaller.of(caller).database(), since);
        long more = 0;
        for (int i = 0; i < watch.count(); i++) {
            keys.keys.add(watch.bytes(i));
            more += watch.length(i) + OBJECT_OVERHEAD_BYTES;
        }
        watches.add(keys);
        watchedKeyCount += watch.count();
        hold(caller, more);
        return keys;
    }

    /** Whether the exact start time of every watch is known. If not, a {@code WATCH} has not been answered yet. */
    boolean isExact() {
        return watches.stream().allMatch(watch -> watch.isExact);
    }

    /**
     * Refuses a transaction that would leave the connection in another database. The client's next command may be
     * routed before the outcome of the transaction is known, and could then go to the wrong database. So would the
     * commands that follow an invalid {@code SELECT} within the transaction.
     */
    void checkEndsIn(int first) {
        int last = first;
        for (Command command : queued) {
            try {
                last = command.name().equals("select") ? NumericArguments.database(command, 0) : last;
            } catch (CommandException e) {
                throw new CommandException("EXECABORT Transaction discarded because of: " + e.getMessage());
            }
        }
        if (last != first) {
            throw new CommandException("EXECABORT Transaction discarded because of: it has to end in the database in"
                    + " which it began; send SELECT before MULTI or after EXEC");
        }
    }

    /** Whether any queued command may add data, and so must be refused when memory is full. */
    boolean takesMemory(CommandTable commands) {
        return queued.stream().anyMatch(command -> takesMemory(commands, command));
    }

    static boolean takesMemory(CommandTable commands, Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null && (spec.flags().contains("denyoom") || spec.flags().contains("may_grow"));
    }

    /**
     * Checks the client's permissions for all queued commands again, and prepares queued scripts for the log.
     *
     * @throws CommandException if the user has lost a permission since the command was queued
     */
    void check(Caller caller) {
        for (Command command : queued) {
            String refusal = caller.refusal(command);
            if (refusal != null) {
                throw new CommandException(refusal);
            }
        }
        queued.replaceAll(command -> ScriptCommands.forLog(caller, command));
    }

    /** Whether {@code INFO} is queued. */
    boolean hasInfo() {
        return queued.stream().anyMatch(command -> command.name().equals("info"));
    }

    /**
     * Replaces each queued {@code INFO} with an {@code ECHO} of this node's reply, because the transaction must reply the
     * same on every node. Waits for the node, so only a preparation may call this method.
     *
     * @throws CommandException if the node refuses {@code INFO}, or the replies are too large for one log entry
     */
    void answerInfo(Caller caller) {
        queued.replaceAll(command -> command.name().equals("info") ? echoOfInfo(caller, command) : command);
    }

    private Command echoOfInfo(Caller caller, Command info) {
        List<String> sections =
                IntStream.range(0, info.count()).mapToObj(info::string).toList();
        Result result =
                RedisCaller.of(caller).info(sections).toCompletableFuture().join();
        if (result instanceof Result.Error error) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + error.message());
        }
        Command echo = Command.of("echo", result.asString());
        length += echo.encodedLength();
        if (length > MAX_BYTES) {
            throw new CommandException("EXECABORT Transaction discarded because of: with the replies to INFO it is"
                    + " longer than " + (MAX_BYTES >> 20) + " MB");
        }
        return echo;
    }

    /** Encodes the watched keys and queued commands as one command for {@link TransactionCommands#run}. */
    public Command command(String name) {
        List<Object> words = new ArrayList<>();
        words.add(watches.stream().mapToInt(watch -> watch.keys.size()).sum());
        for (WatchedKeys watch : watches) {
            for (byte[] key : watch.keys) {
                words.add(watch.database);
                words.add(key);
                words.add(watch.since);
            }
        }
        for (Command command : queued) {
            words.add(command.count());
            words.add(command.typedName());
            for (int i = 0; i < command.count(); i++) {
                words.add(command.bytes(i));
            }
        }
        return Command.of(name, words.toArray());
    }
}
