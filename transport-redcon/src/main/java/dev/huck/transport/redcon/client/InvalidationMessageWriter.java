package dev.huck.transport.redcon.client;

import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ReplySink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends a caching client's invalidation messages to its own connection, or to the connection that it redirects to. */
record InvalidationMessageWriter(RespConnection own, ClientTrackingSettings settings)
        implements RedisSession.TrackingOptions.InvalidationWriter {
    private static final String RESP2_CHANNEL = "__redis__:invalidate";

    @Override
    public void write(ReplySink sink, @Nullable List<byte[]> keys) {
        RespConnection target = settings.redirect();
        if (target == null) {
            write(own, false, sink, keys);
        } else if (!settings.isRedirectBroken()) {
            if (target.redirectedInvalidations().add(keys)) {
                target.socket().runLater(() -> writeRedirected(target));
            }
        } else if (own.buffer().isResp3()) {
            sink.push(2);
            sink.text("tracking-redir-broken");
            sink.integer(target.id());
        }
    }

    /** Queues the writing among the target's replies, as the engine's thread may not write to an idle connection. */
    private static void writeRedirected(RespConnection target) {
        RedisSession session = target.info().session();
        if (session != null && !target.stopped() && target.socket().isOpen()) {
            session.reply(sink -> {
                for (List<byte[]> keys : target.redirectedInvalidations().drain()) {
                    write(target, session.isSubscribed(), sink, keys);
                }
            });
            session.flush();
        }
    }

    /** Writes nothing to a RESP2 connection that would take the message for a reply. */
    private static void write(RespConnection to, boolean isSubscribed, ReplySink sink, @Nullable List<byte[]> keys) {
        if (to.buffer().isResp3()) {
            sink.push(2);
            sink.text("invalidate");
        } else if (isSubscribed) {
            sink.push(3);
            sink.text("message");
            sink.text(RESP2_CHANNEL);
        } else {
            return;
        }
        if (keys == null) {
            sink.nil();
        } else {
            sink.array(keys.size());
            keys.forEach(sink::bulk);
        }
    }
}
