package dev.huck.runtime.group.relay;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Encodes the messages of one relayed connection, for {@link RelayMessageReader}. Not thread-safe. */
final class RelayMessageWriter {
    private static final int INITIAL_BYTES = 128;

    private final long connection;
    private ByteBuffer out = ByteBuffer.allocate(0);

    RelayMessageWriter(long connection) {
        this.connection = connection;
    }

    boolean isEmpty() {
        return out.position() == 0;
    }

    /** Returns the messages since the last call. */
    ByteBuffer take() {
        ByteBuffer taken = out.flip();
        out = ByteBuffer.allocate(0);
        return taken;
    }

    private ByteBuffer reserve(int bytes) {
        if (out.remaining() < bytes) {
            int needed = Math.addExact(out.position(), bytes);
            out = ByteBuffer.allocate(Math.max(needed, Math.max(INITIAL_BYTES, out.capacity() + out.capacity() / 2)))
                    .put(out.flip());
        }
        return out;
    }

    void begin(RelayMessageType type) {
        choice(type);
        number(connection);
    }

    @SuppressWarnings("EnumOrdinal") // each enum that is written says that its order is part of the protocol
    void choice(Enum<?> value) {
        reserve(1).put((byte) value.ordinal());
    }

    void flag(boolean value) {
        reserve(1).put((byte) (value ? 1 : 0));
    }

    void number(long value) {
        reserve(Long.BYTES).putLong(value);
    }

    private void count(int value) {
        reserve(Integer.BYTES).putInt(value);
    }

    private void bytes(byte[] value) {
        count(value.length);
        reserve(value.length).put(value);
    }

    private void text(String value) {
        bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    void client(ClientDescription client) {
        text(client.remote());
        flag(client.isTrusted());
        flag(client.isSingleReply());
    }

    void settings(ConnectionSettings settings) {
        ConnectionPrincipal.Login login = settings.login();
        flag(login != null);
        if (login != null) {
            text(login.user());
            flag(login.usedStartupPassword());
            flag(login.hasLoggedIn());
        }
        text(settings.name());
        count(settings.protocol());
        count(settings.database());
        flag(settings.isNoTouch());
        flag(settings.isCacheable());
        readOptions(settings.reads());
    }

    void readOptions(ReadOptions options) {
        flag(!options.equals(ReadOptions.DEFAULT));
        if (!options.equals(ReadOptions.DEFAULT)) {
            Consistency level = options.consistency();
            Duration maxStale = options.maxStale();
            text(level == null ? "" : level.name());
            number(maxStale == null ? -1 : TimeUnit.NANOSECONDS.convert(maxStale));
            number(options.minIndex());
        }
    }

    void command(Command command) {
        int length = command.encodedLength();
        count(length);
        command.encode(reserve(length));
    }

    void tracking(RedisSession.@Nullable TrackingOptions options) {
        flag(options != null);
        if (options != null) {
            count(options.prefixes().size());
            options.prefixes().forEach(this::bytes);
            flag(options.noLoop());
        }
    }

    void outputs(List<RecordedOutput> outputs) {
        count(outputs.size());
        for (RecordedOutput output : outputs) {
            choice(output.type());
            bytes(output.bytes());
        }
    }
}
