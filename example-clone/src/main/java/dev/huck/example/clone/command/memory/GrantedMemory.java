package dev.huck.example.clone.command.memory;

import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.MemoryGrants;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.MemorySharing.Grant;
import dev.huck.raft.api.MemorySharing.Usage;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports a group's memory to its node, and applies the nodes' {@link MemoryGrants}. A write whose offset shows that it builds a
 * long string blocks until the nodes have reserved the memory for it.
 */
public final class GrantedMemory {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** No database has this number, so no topic of keys is equal to it. */
    private static final byte[] TOPIC = {-1};

    /** A write may block if its string is longer than the heap divided by this number. */
    private static final int LONG_STRING_DIVISOR = 256;

    private static final long MIN_LONG_STRING_BYTES = 128 << 10;

    private final Database database;
    private final KeyEvictor eviction;
    private final long heap;
    private CommandTable commands = CommandTable.EMPTY;

    /** The growth for which a blocked write waits. Not replicated: it tells this node to change its grant. */
    private long awaitedBytes;

    /** @param heap the heap size of this process in bytes, or {@link HeapSizeProposer#UNKNOWN} */
    public GrantedMemory(Database database, KeyEvictor eviction, long heap) {
        this.database = database;
        this.eviction = eviction;
        this.heap = heap;
    }

    public void setCommandTable(CommandTable table) {
        commands = table;
    }

    public Usage usage() {
        ReplicatedSettings settings = database.settings();
        return new Usage(
                database.estimatedBytes(),
                heap / 2,
                database.memoryGuard().shortages(),
                awaitedBytes,
                settings.grantedMaxMemory(),
                settings.evictionSettings(),
                settings.maxMemory() != 0 && eviction.canEvict(),
                eviction.oldestAccessMillis(),
                settings.grants().byNode());
    }

    /** Replaces a node's grant, or revokes it for null. */
    public void apply(WriteContext context, String node, @Nullable Grant grant) {
        ReplicatedSettings settings = database.settings();
        database.configure(
                context,
                settings.with(
                        ReplicatedSettings.GRANTS,
                        settings.grants().with(node, grant).toString()));
        context.signalAll(TOPIC);
    }

    /** Routes a write that may block, and returns false for any other command. */
    public boolean route(Applier applier, Command command) {
        long length = command.count() < 3 ? 0 : stringLength(command);
        if (length < MIN_LONG_STRING_BYTES || !mayBlock(applier.caller(), length)) {
            return false;
        }
        CommandSpec spec = Objects.requireNonNull(commands.spec(command));
        spec.accept(command);
        applier.writeOrWait(this::runOrBlock, command);
        return true;
    }

    /**
     * A client's later commands wait only for a write that was routed as blocking. The settings may change before the write is
     * applied, so routing errs on that side.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean mayBlock(Caller caller, long length) {
        ReplicatedSettings settings = database.settings();
        long longString = settings.heapSize() / LONG_STRING_DIVISOR;
        if (caller == Caller.NONE) {
            return !settings.grants().isEmpty() && length >= longString;
        }
        boolean isOld = caller.version() != 0 && caller.version() < CommandVersionGate.NODE_LIMITS_VERSION;
        boolean isAlone = settings.heapSize() != 0
                && settings.grants().isEmpty()
                && !settings.shard().exists();
        return !isOld && !isAlone && length >= longString / 2;
    }

    /** Returns about the length that a command's offsets give its string; 0 for other and for invalid commands. */
    private static long stringLength(Command command) {
        try {
            return switch (command.name()) {
                case "setbit" -> command.integer(1) / Byte.SIZE;
                case "setrange" -> command.integer(1);
                case "bitfield" -> lastBitfieldOffset(command) / Byte.SIZE;
                default -> 0;
            };
        } catch (CommandException e) {
            return 0;
        }
    }

    /** An offset such as {@code #5} counts fields, which have at most 64 bits. */
    private static long lastBitfieldOffset(Command bitfield) {
        long last = 0;
        for (int at = 1; at + 2 < bitfield.count(); at++) {
            if (bitfield.is(at, "set") || bitfield.is(at, "incrby")) {
                String offset = bitfield.string(at + 2);
                if (offset.matches("#?\\d{1,12}")) {
                    long bits = offset.startsWith("#") ? Long.SIZE : 1;
                    last = Math.max(last, bits * Long.parseLong(offset.replace("#", "")));
                }
            }
        }
        return last;
    }

    private void runOrBlock(WriteContext context, Command command, Reply reply) throws IOException {
        CommandHeapGuard guard = database.memoryGuard();
        long shortages = guard.shortages();
        if (context.hasWaited()) {
            awaitedBytes = 0;
        }
        try {
            commands.run(context, command, reply);
        } catch (CommandException e) {
            if (guard.shortages() == shortages || !context.await(TIMEOUT, TOPIC)) {
                throw e;
            }
            awaitedBytes = guard.lastShortageBytes();
        }
    }
}
