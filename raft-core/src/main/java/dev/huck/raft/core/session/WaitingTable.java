package dev.huck.raft.core.session;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
public final class WaitingTable {
    /**
     * The byte that precedes this table in a snapshot. The session table, which comes next, starts with a different
     * byte.
     */
    static final byte FORMAT = 2;

    /**
     * The memory limit for all blocked commands. It is the same on every node, whatever the heap size; never change it
     * without a new protocol version.
     */
    private static final long MOST_BYTES = 64L << 20;

    private static final Comparator<WaitingCommand> BY_TIME =
            Comparator.comparingLong(WaitingCommand::until).thenComparing(WaitingCommand::id);

    private final TreeMap<CommandId, WaitingCommand> all = new TreeMap<>();
    private final Map<ByteBuffer, TreeMap<CommandId, WaitingCommand>> byTopic = new HashMap<>();
    private final TreeSet<WaitingCommand> byTime = new TreeSet<>(BY_TIME);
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

    public boolean contains(CommandId id) {
        return all.containsKey(id);
    }

    /** Returns the blocked command at the given log position; null if that command is not blocked. */
    public @Nullable WaitingCommand get(CommandId id) {
        return all.get(id);
    }

    /**
     * Adds a command that has just blocked.
     *
     * @return false if the table is full; the command was then not added
     */
    public boolean add(WaitingCommand command) {
        if (bytes + command.cost() > MOST_BYTES) {
            return false;
        }
        all.put(command.id(), command);
        byTime.add(command);
        for (ByteBuffer topic : command.topics()) {
            byTopic.computeIfAbsent(topic, none -> new TreeMap<>()).put(command.id(), command);
        }
        bytes += command.cost();
        return true;
    }

    /**
     * Removes a blocked command from the table.
     *
     * @return whether the command was blocked
     */
    public boolean remove(CommandId id) {
        WaitingCommand removed = all.remove(id);
        if (removed == null) {
            return false;
        }
        byTime.remove(removed);
        for (ByteBuffer topic : removed.topics()) {
            TreeMap<CommandId, WaitingCommand> others = byTopic.get(topic);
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

    /** Removes all blocked commands. */
    public void clear() {
        all.clear();
        byTime.clear();
        byTopic.clear();
        bytes = 0;
    }

    /**
     * Iterates over the commands that are blocked on a topic, in the order in which they blocked.
     *
     * @param after the previous command; null to get the command that has been blocked longest
     * @return the next command; null if no further command is blocked on the topic
     */
    public @Nullable WaitingCommand next(ByteBuffer topic, @Nullable CommandId after) {
        TreeMap<CommandId, WaitingCommand> waiting = byTopic.get(topic);
        Map.Entry<CommandId, WaitingCommand> next =
                waiting == null ? null : after == null ? waiting.firstEntry() : waiting.higherEntry(after);
        return next == null ? null : next.getValue();
    }

    /** Returns the command with the earliest deadline; null if no command is blocked. */
    public @Nullable WaitingCommand first() {
        return byTime.isEmpty() ? null : byTime.first();
    }

    /** Returns an immutable copy of all blocked commands, in log order. */
    public List<WaitingCommand> capture() {
        return List.copyOf(all.values());
    }

    /**
     * Writes a copy of the table to a snapshot. An empty table writes nothing, so that versions without blocking
     * commands can read the snapshot.
     *
     * @param captured the result of {@link #capture}
     */
    public static void write(List<WaitingCommand> captured, DataOutput out) throws IOException {
        if (captured.isEmpty()) {
            return;
        }
        out.writeByte(FORMAT);
        out.writeInt(captured.size());
        for (WaitingCommand each : captured) {
            each.writeTo(out);
        }
    }

    /** Reads the table that {@link #write} has written, after the format byte. */
    static WaitingTable read(DataInput in) throws IOException {
        WaitingTable table = new WaitingTable();
        for (int left = in.readInt(); left > 0; left--) {
            table.add(WaitingCommand.read(in));
        }
        return table;
    }
}
