package dev.huck.example.clone.transactions;

import dev.huck.example.clone.common.Arguments;
import dev.huck.example.clone.scripts.ScriptUser;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** What a connection watches, and the commands that it has collected since {@code MULTI}. Belongs to its thread. */
public final class Transaction {
    /** Of all commands together: they become one entry of the log, and are kept in memory until then. */
    private static final long MOST_BYTES = 64 << 20;

    /** What an object takes, roughly, beside its bytes. */
    private static final int OVERHEAD = 100;

    /** Keys that are watched, and since when. */
    static final class Watch {
        private final List<byte[]> keys = new ArrayList<>();
        private final int database;
        private volatile long since;
        private volatile boolean isExact;

        private Watch(int database, long since) {
            this.database = database;
            this.since = since;
        }

        /** The client sees nothing older than this from now on. Any thread, but one. */
        void since(long nanos) {
            since = Math.max(since, nanos);
            isExact = true;
        }
    }

    private final List<Watch> watches = new ArrayList<>();
    private final List<Command> queued = new ArrayList<>();
    private boolean isOpen;
    /** Of the commands in the log. */
    private long length;
    /** Of everything here in memory. */
    private long held;

    private boolean isBroken;

    /**
     * Begins to collect commands.
     *
     * @throws CommandException if that has begun already
     */
    void begin() {
        if (isOpen) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        isOpen = true;
    }

    /** Whether it collects commands. */
    boolean isOpen() {
        return isOpen;
    }

    /**
     * Collects a command.
     *
     * @throws CommandException if all of them are too long for one entry of the log, or for the node's memory
     */
    public void add(Caller caller, Command command) {
        if (isBroken) {
            return;
        }
        length += command.encodedLength();
        if (length > MOST_BYTES) {
            fail(caller);
            throw new CommandException("ERR the transaction is longer than " + (MOST_BYTES >> 20) + " MB");
        }
        Command kept = alone(command);
        queued.add(kept);
        hold(caller, kept.heldBytes() + OVERHEAD);
    }

    private void hold(Caller caller, long more) {
        held += more;
        if (!caller.holds(held)) {
            spoil(caller);
            throw new CommandException(
                    "BUSY what this node's clients watch, and have collected for EXEC, takes too much memory"
                            + " (half of --memory-budget); EXEC will do nothing");
        }
    }

    /** A command that keeps no others in memory: clients' commands are slices of what was read from the network together. */
    private static Command alone(Command command) {
        int length = command.encodedLength();
        if (command.heldBytes() - command.ownBytes() <= length + length / 8) {
            return command;
        }
        ByteBuffer copy = ByteBuffer.allocate(length);
        command.encode(copy);
        return Command.decode(copy.flip());
    }

    /** A command could not be collected, if this collects any; so {@code EXEC} will fail. */
    void fail(Caller caller) {
        if (isOpen()) {
            spoil(caller);
        }
    }

    private void spoil(Caller caller) {
        isBroken = true;
        queued.clear();
        watches.clear();
        held = 0;
        caller.holds(0);
    }

    boolean isBroken() {
        return isBroken;
    }

    /**
     * Watches keys.
     *
     * @param since a time that is not later than now
     * @return takes the exact one
     * @throws CommandException if that is too much for the node's memory; then {@code EXEC} will fail
     */
    Watch watch(Caller caller, Command watch, long since) {
        Watch keys = new Watch(caller.database(), since);
        long more = 0;
        for (int i = 0; i < watch.count(); i++) {
            keys.keys.add(watch.bytes(i));
            more += watch.length(i) + OVERHEAD;
        }
        watches.add(keys);
        hold(caller, more);
        return keys;
    }

    /** Whether it is known of all watched keys since when; if not, {@code WATCH} has not been answered yet. */
    boolean isExact() {
        return watches.stream().allMatch(watch -> watch.isExact);
    }

    /**
     * Refuses a transaction that would leave the connection in another database. The client's next command may be routed before it is
     * known whether the transaction has run, and would then go to the wrong one.
     */
    void checkEndsIn(int first) {
        int last = first;
        for (Command command : queued) {
            try {
                last = command.name().equals("select") ? Arguments.database(command, 0) : last;
            } catch (CommandException e) {
                // The client gets this error in the command's place.
            }
        }
        if (last != first) {
            throw new CommandException("EXECABORT Transaction discarded because of: it has to end in the database in"
                    + " which it began; send SELECT before MULTI or after EXEC");
        }
    }

    /** Whether a command may need memory that deleting does not. */
    boolean takesMemory(CommandTable commands) {
        return queued.stream().anyMatch(command -> takesMemory(commands, command));
    }

    static boolean takesMemory(CommandTable commands, Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null && (spec.flags().contains("denyoom") || spec.flags().contains("may_grow"));
    }

    /**
     * Checks again whether the client may run all of it, and lets its scripts say whose they are.
     *
     * @throws CommandException if its rights have changed meanwhile
     */
    void check(Caller caller) {
        for (Command command : queued) {
            String refusal = caller.refusal(command);
            if (refusal != null) {
                throw new CommandException(refusal);
            }
        }
        queued.replaceAll(command -> Objects.requireNonNullElse(ScriptUser.withName(caller, command), command));
    }

    /** All of it as one command for {@link Transactions#run}. */
    public Command command(String name) {
        List<Object> words = new ArrayList<>();
        words.add(watches.stream().mapToInt(watch -> watch.keys.size()).sum());
        for (Watch watch : watches) {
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
