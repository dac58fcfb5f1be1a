package dev.huck.raft.core.entry;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.ConfigurationCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The payload of an entry: type (1 byte), the leader's stamp (8: nanoseconds since the epoch), its seed (8), then the
 * content. Numbers are big-endian.
 *
 * <p>Commands: their count (4), then for each a byte that tells its kind, and the command itself. In a client session
 * (see {@link SessionTag}) the tag's 24 bytes come before the command. Commands that were forwarded begin with a byte that says so and
 * their {@link Origin}. What follows the count may be compressed. {@link CommandReader} reads them.
 */
public final class Entries {
    /** Opens a term. */
    public static final byte NOOP = 0;
    /** Clients' commands. */
    public static final byte COMMANDS = 1;
    /** A configuration. */
    public static final byte CONFIGURATION = 2;

    private static final int HEADER = 17;

    private Entries() {}

    /** Whether a log that ends at {@code one} is more up to date than one that ends at {@code other} (Raft §5.4.1). */
    public static boolean isNewer(LogPosition one, LogPosition other) {
        return one.term() > other.term() || (one.term() == other.term() && one.index() > other.index());
    }

    /**
     * The entry's type.
     *
     * @param payload of an entry
     * @return one of this class's constants
     */
    public static byte type(byte[] payload) {
        return payload[0];
    }

    /**
     * The leader's stamp.
     *
     * @param payload of an entry
     * @return nanoseconds since the epoch
     */
    public static long stamp(byte[] payload) {
        return ByteBuffer.wrap(payload).getLong(1);
    }

    /**
     * One past the last stamp that the entry uses: each of its commands has a nanosecond of its own.
     *
     * @param payload of an entry
     * @return nanoseconds since the epoch
     */
    public static long stampEnd(byte[] payload) {
        return stamp(payload)
                + (type(payload) == COMMANDS
                        ? Math.max(1, ByteBuffer.wrap(payload).getInt(HEADER))
                        : 1);
    }

    /**
     * The leader's seed.
     *
     * @param payload of an entry
     * @return the seed
     */
    public static long seed(byte[] payload) {
        return ByteBuffer.wrap(payload).getLong(9);
    }

    /**
     * An entry without content.
     *
     * @param stamp the leader's
     * @return the payload
     */
    public static byte[] noop(long stamp) {
        return ByteBuffer.allocate(HEADER).put(NOOP).putLong(stamp).putLong(0).array();
    }

    /**
     * An entry of commands.
     *
     * @param stamp the leader's
     * @param seed the leader's
     * @param commands at least one
     * @return the payload
     */
    public static byte[] commands(long stamp, long seed, List<Command> commands) {
        return commands(stamp, seed, commands, List.of());
    }

    /**
     * An entry of commands, some of which have origins. Only nodes that speak protocol 3 can read those.
     *
     * @param stamp the leader's
     * @param seed the leader's
     * @param commands at least one
     * @param origins of each command, null for none; or an empty list
     * @return the payload
     */
    public static byte[] commands(
            long stamp, long seed, List<Command> commands, List<? extends @Nullable Origin> origins) {
        // Hardly any entry has a command with a tag, so nothing is allocated for tags unless there is one.
        @Nullable SessionTag @Nullable [] tags = null;
        int length = HEADER + 4;
        for (Origin origin : origins) {
            length += origin == null ? 0 : 1 + Origin.BYTES;
        }
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            SessionTag tag = SessionTag.of(command);
            if (tag == null) {
                length += 1 + command.encodedLength();
            } else {
                tags = tags == null ? new SessionTag[commands.size()] : tags;
                tags[i] = tag;
                length += 1 + SessionTag.BYTES + SessionTag.carried(command).encodedLength();
            }
        }
        ByteBuffer out = ByteBuffer.allocate(length);
        out.put(COMMANDS).putLong(stamp).putLong(seed).putInt(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            SessionTag tag = tags == null ? null : tags[i];
            Origin origin = origins.isEmpty() ? null : origins.get(i);
            if (origin != null) {
                out.put(CommandReader.FORWARDED);
                origin.encode(out);
            }
            if (tag == null) {
                out.put(command.name().equals(SessionTag.ENGINE) ? CommandReader.ENGINE : CommandReader.PLAIN);
                command.encode(out);
            } else {
                out.put(CommandReader.TAGGED);
                tag.encode(out);
                SessionTag.carried(command).encode(out);
            }
        }
        return out.array();
    }

    /**
     * Sets the stamp and the seed of a payload that is in no log yet.
     *
     * @param payload of an entry; modified
     * @param stamp the leader's
     * @param seed the leader's
     * @return the same payload
     */
    public static byte[] stamped(byte[] payload, long stamp, long seed) {
        ByteBuffer.wrap(payload).putLong(1, stamp).putLong(9, seed);
        return payload;
    }

    /**
     * Replaces the last commands of an entry. Their number stays, as commands that the first ones wake are counted from it.
     *
     * @param payload of type {@link #COMMANDS}
     * @param kept how many commands stay
     * @param instead a command of the engine's
     * @return another payload
     */
    public static byte[] cutShort(byte[] payload, int kept, Command instead) {
        CommandReader commands = reader(payload);
        for (int i = 0; i < kept; i++) {
            commands.next();
        }
        ByteBuffer first = commands.passed();
        int replaced = commands.count() - kept;
        ByteBuffer out = ByteBuffer.allocate(HEADER + 4 + first.remaining() + replaced * (1 + instead.encodedLength()));
        out.put(payload, 0, HEADER + 4).put(first);
        for (int i = 0; i < replaced; i++) {
            instead.encode(out.put(CommandReader.ENGINE));
        }
        return out.array();
    }

    /**
     * Compresses the commands of an entry.
     *
     * @param payload of type {@link #COMMANDS}
     * @return a shorter payload of the same commands, or the same payload if compression does not save much
     */
    public static byte[] compressed(byte[] payload) {
        int start = HEADER + 4;
        byte[] compressed = Compression.compress(payload, start);
        return compressed.length == 0
                ? payload
                : ByteBuffer.allocate(start + 1 + compressed.length)
                        .put(payload, 0, start)
                        .put(CommandReader.COMPRESSED)
                        .put(compressed)
                        .array();
    }

    /**
     * The commands of an entry, without their sessions; their elements are slices of the payload.
     *
     * @param payload of type {@link #COMMANDS}
     * @return the commands
     * @throws IllegalArgumentException when the payload is not one of commands
     */
    public static List<Command> commands(byte[] payload) {
        CommandReader in = reader(payload);
        List<Command> commands = new ArrayList<>();
        while (in.next()) {
            commands.add(in.command());
        }
        return commands;
    }

    /**
     * Reads the commands of an entry one by one; their elements are slices of the payload.
     *
     * @param payload of type {@link #COMMANDS}
     * @return a reader before the first command
     */
    public static CommandReader reader(byte[] payload) {
        return new CommandReader(ByteBuffer.wrap(payload, HEADER, payload.length - HEADER));
    }

    /**
     * An entry that carries a configuration.
     *
     * @param stamp the leader's
     * @param configuration the configuration; its index is that of the entry
     * @return the payload
     */
    public static byte[] configuration(long stamp, Configuration configuration) {
        byte[] encoded = ConfigurationCodec.encode(configuration);
        return ByteBuffer.allocate(HEADER + encoded.length)
                .put(CONFIGURATION)
                .putLong(stamp)
                .putLong(0)
                .put(encoded)
                .array();
    }

    /**
     * The configuration of an entry.
     *
     * @param index the entry's index
     * @param payload of type {@link #CONFIGURATION}
     * @return the configuration
     */
    public static Configuration configuration(long index, byte[] payload) {
        return ConfigurationCodec.decode(ByteBuffer.wrap(payload, HEADER, payload.length - HEADER))
                .at(index);
    }
}
