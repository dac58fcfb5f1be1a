package dev.huck.runtime.blocking.state;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandPosition;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A blocking command, such as {@code BLPOP}, that has run and waits for a signal or its timeout. Immutable.
 *
 * @param id the command's log position; the command that blocked first has the lowest position
 * @param command the command, backed by its own byte array
 * @param deadline the deadline of the command's timeout, in replicated time
 * @param topics the topics, such as keys, whose signals make the command run again
 * @param keptBytes the bytes that the state machine keeps for the command's next attempt
 */
public record BlockedCommand(
        CommandPosition id, Command command, long deadline, List<ByteBuffer> topics, ByteBuffer keptBytes) {
    /** The empty value for a command that keeps no bytes, as most commands do. */
    public static final ByteBuffer NO_KEPT_BYTES = ByteBuffer.allocate(0);

    /** The approximate memory of the object and its entries in the table, in bytes. */
    private static final int OVERHEAD = 400;

    /**
     * Creates a blocked command with its own copy of the command's bytes, so that it does not retain the log entry.
     *
     * @param id the command's log position
     * @param command the command, which may share the log entry's byte array
     * @param deadline the deadline of the command's timeout, in replicated time
     * @param topics the topics whose signals make the command run again
     * @param keptBytes the bytes that the state machine keeps for the command's next attempt
     */
    public static BlockedCommand of(
            CommandPosition id, Command command, long deadline, List<ByteBuffer> topics, ByteBuffer keptBytes) {
        ByteBuffer copy = ByteBuffer.allocate(command.encodedLength());
        command.encode(copy);
        return new BlockedCommand(id, Command.decode(copy.flip()), deadline, List.copyOf(topics), keptBytes);
    }

    /**
     * Returns the approximate memory in bytes. The value must be the same on every node and in every version, because a
     * replicated limit depends on it.
     */
    public long cost() {
        return OVERHEAD
                + command.encodedLength()
                + keptBytes.remaining()
                + topics.stream()
                        .mapToLong(topic -> OVERHEAD / 4 + topic.remaining())
                        .sum();
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(id.index());
        out.writeInt(id.ordinal());
        out.writeLong(deadline);
        ByteBuffer encoded = ByteBuffer.allocate(command.encodedLength());
        command.encode(encoded);
        write(encoded.flip(), out);
        // A negative topic count means that the kept bytes precede the topics.
        out.writeInt(keptBytes.hasRemaining() ? -topics.size() : topics.size());
        if (keptBytes.hasRemaining()) {
            write(keptBytes.duplicate(), out);
        }
        for (ByteBuffer topic : topics) {
            write(topic.duplicate(), out);
        }
    }

    private static void write(ByteBuffer bytes, DataOutput out) throws IOException {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        out.writeInt(copy.length);
        out.write(copy);
    }

    static BlockedCommand read(DataInput in) throws IOException {
        CommandPosition id = new CommandPosition(in.readLong(), in.readInt());
        long deadline = in.readLong();
        Command command = Command.decode(bytes(in));
        List<ByteBuffer> topics = new ArrayList<>();
        int count = in.readInt();
        ByteBuffer keptBytes = count < 0 ? bytes(in) : NO_KEPT_BYTES;
        for (int left = Math.abs(count); left > 0; left--) {
            topics.add(bytes(in));
        }
        return new BlockedCommand(id, command, deadline, List.copyOf(topics), keptBytes);
    }

    private static ByteBuffer bytes(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
