package dev.huck.runtime.blocking.state;

import dev.huck.raft.api.TimeCorrection;
import dev.huck.runtime.entry.CommandPosition;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The table of all blocked commands in the cluster. It is part of the replicated state: only log entries change it, in
 * log order, so it is the same on every node, and snapshots include it. Only a client's own node knows which connection
 * awaits the reply.
 *
 * <p><b>Threading.</b> State machine thread only.
 */
public final class BlockedCommandTable {
    /**
     * The byte that precedes this table in a snapshot. The session table, which comes next, starts with a different
     * byte.
     */
    public static final byte FORMAT = 2;

    /** From this peer protocol on, a command that blocks again can wait for further topics. */
    public static final int ADDED_TOPICS_PROTOCOL = 7;

    /**
     * The memory limit for all blocked commands. It is the same on every node, whatever the heap size; never change it
     * without a new protocol version.
     */
    private static final long MAX_BYTES = 64L << 20;

    private static final Comparator<BlockedCommand> BY_DEADLINE =
            Comparator.comparingLong(BlockedCommand::deadline).thenComparing(BlockedCommand::id);

    private final TreeMap<CommandPosition, BlockedCommand> all = new TreeMap<>();
    private final Map<ByteBuffer, TreeMap<CommandPosition, BlockedCommand>> byTopic = new HashMap<>();
    private final TreeSet<BlockedCommand> byDeadline = new TreeSet<>(BY_DEADLINE);
    private long bytes;

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public int size() {
        return all.size();
    }

    /** Returns the approximate memory of all blocked commands, in bytes. */
    public long bytes() {
        return bytes;
    }

    /** Whether a command is blocked on the topic. */
    public boolean isAwaited(ByteBuffer topic) {
        return !all.isEmpty() && byTopic.containsKey(topic);
    }

    public boolean contains(CommandPosition id) {
        return all.containsKey(id);
    }

    /** Returns the blocked command at the given log position; null if that command is not blocked. */
    public @Nullable BlockedCommand get(CommandPosition id) {
        return all.get(id);
    }

    /**
     * Adds a command that has just blocked.
     *
     * @return false if the table is full; the command was then not added
     */
    public boolean add(BlockedCommand command) {
        if (bytes + command.cost() > MAX_BYTES) {
            return false;
        }
        all.put(command.id(), command);
        byDeadline.add(command);
        for (ByteBuffer topic : command.topics()) {
            byTopic.computeIfAbsent(topic, none -> new TreeMap<>()).put(command.id(), command);
        }
        bytes += command.cost();
        return true;
    }

    /** Lets a blocked command wait for further topics, unless the table has no room for them. */
    public void addTopics(CommandPosition id, List<ByteBuffer> topics) {
        BlockedCommand before = all.get(id);
        if (before == null || before.topics().equals(topics)) {
            return;
        }
        Set<ByteBuffer> union = new LinkedHashSet<>(before.topics());
        if (union.addAll(topics)) {
            remove(id);
            if (!add(new BlockedCommand(
                    id, before.command(), before.deadline(), List.copyOf(union), before.keptBytes()))) {
                add(before);
            }
        }
    }

    /**
     * Removes a blocked command from the table.
     *
     * @return whether the command was blocked
     */
    public boolean remove(CommandPosition id) {
        BlockedCommand removed = all.remove(id);
        if (removed == null) {
            return false;
        }
        byDeadline.remove(removed);
        for (ByteBuffer topic : removed.topics()) {
            TreeMap<CommandPosition, BlockedCommand> others = byTopic.get(topic);
            if (others != null) {
                others.remove(id);
                if (others.isEmpty()) {
                    byTopic.remove(topic);
                }
            }
        }
        bytes -= removed.cost();
        return true;
    }

    /** Lets no command count a jump of the time as waiting time. */
    public void moveDeadlines(TimeCorrection correction) {
        List<BlockedCommand> before = List.copyOf(all.values());
        clear();
        before.forEach(each -> add(new BlockedCommand(
                each.id(), each.command(), correction.move(each.deadline()), each.topics(), each.keptBytes())));
    }

    /** Removes all blocked commands. */
    public void clear() {
        all.clear();
        byDeadline.clear();
        byTopic.clear();
        bytes = 0;
    }

    /**
     * Iterates over the commands that are blocked on a topic, in the order in which they blocked.
     *
     * @param after the previous command; null to get the command that has been blocked longest
     * @return the next command; null if no further command is blocked on the topic
     */
    public @Nullable BlockedCommand next(ByteBuffer topic, @Nullable CommandPosition after) {
        TreeMap<CommandPosition, BlockedCommand> waiting = byTopic.get(topic);
        Map.Entry<CommandPosition, BlockedCommand> next =
                waiting == null ? null : after == null ? waiting.firstEntry() : waiting.higherEntry(after);
        return next == null ? null : next.getValue();
    }

    /** Returns the command with the earliest deadline; null if no command is blocked. */
    public @Nullable BlockedCommand firstToExpire() {
        return byDeadline.isEmpty() ? null : byDeadline.first();
    }

    /** Returns an immutable copy of all blocked commands, in log order. */
    public List<BlockedCommand> capture() {
        return List.copyOf(all.values());
    }

    /**
     * Writes a copy of the table to a snapshot. An empty table writes nothing, so that versions without blocking
     * commands can read the snapshot.
     *
     * @param captured the result of {@link #capture}
     */
    public static void write(List<BlockedCommand> captured, DataOutput out) throws IOException {
        if (captured.isEmpty()) {
            return;
        }
        out.writeByte(FORMAT);
        out.writeInt(captured.size());
        for (BlockedCommand each : captured) {
            each.writeTo(out);
        }
    }

    /** Reads the table that {@link #write} has written, after the format byte. */
    public static BlockedCommandTable read(DataInput in) throws IOException {
        BlockedCommandTable table = new BlockedCommandTable();
        for (int left = in.readInt(); left > 0; left--) {
            table.add(BlockedCommand.read(in));
        }
        return table;
    }
}
