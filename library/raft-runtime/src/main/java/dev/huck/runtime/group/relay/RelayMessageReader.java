package dev.huck.runtime.group.relay;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decodes what {@link RelayMessageWriter} has written. Every method throws a runtime exception for other bytes. */
final class RelayMessageReader {
    private static final List<RelayMessageType> MESSAGE_TYPES = List.of(RelayMessageType.values());
    private static final List<RecordedOutput.Type> OUTPUT_TYPES = List.of(RecordedOutput.Type.values());
    private static final List<GroupConnection.EndReason> END_REASONS = List.of(GroupConnection.EndReason.values());

    private final ByteBuffer in;

    RelayMessageReader(ByteBuffer in) {
        this.in = in;
    }

    boolean hasMore() {
        return in.hasRemaining();
    }

    RelayMessageType type() {
        return MESSAGE_TYPES.get(in.get());
    }

    GroupConnection.EndReason endReason() {
        return END_REASONS.get(in.get());
    }

    boolean flag() {
        return in.get() != 0;
    }

    long number() {
        return in.getLong();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[Objects.checkIndex(in.getInt(), in.remaining() + 1)];
        in.get(bytes);
        return bytes;
    }

    private String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    ClientDescription client() {
        return new ClientDescription(text(), flag(), flag());
    }

    ConnectionSettings settings() {
        ConnectionPrincipal.Login login = flag() ? new ConnectionPrincipal.Login(text(), flag(), flag()) : null;
        return new ConnectionSettings(login, text(), in.getInt(), in.getInt(), flag(), flag(), readOptions(), null);
    }

    ReadOptions readOptions() {
        if (!flag()) {
            return ReadOptions.DEFAULT;
        }
        String level = text();
        long maxStale = number();
        return new ReadOptions(
                level.isEmpty() ? null : Consistency.valueOf(level),
                maxStale < 0 ? null : Duration.ofNanos(maxStale),
                number());
    }

    /** Returns a copy, so that a queued command does not retain the frame that it shares with others. */
    Command command() {
        return Command.decode(ByteBuffer.wrap(bytes()));
    }

    RedisSession.@Nullable TrackingOptions tracking() {
        if (!flag()) {
            return null;
        }
        List<byte[]> prefixes = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            prefixes.add(bytes());
        }
        return new RedisSession.TrackingOptions(prefixes, flag(), (sink, keys) -> {});
    }

    /** @param whenSent the task of each {@link RecordedOutput.Type#DELIVERY_CHECK} */
    List<RecordedOutput> outputs(Runnable whenSent) {
        List<RecordedOutput> outputs = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            outputs.add(new RecordedOutput(OUTPUT_TYPES.get(in.get()), bytes(), whenSent, null));
        }
        return outputs;
    }
}
