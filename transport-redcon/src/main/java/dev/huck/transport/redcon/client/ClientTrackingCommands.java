package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ReplySink;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Handles one connection's commands for client-side caching. The engine tracks the keys. Used only on the event loop.
 */
final class ClientTrackingCommands {
    /** A command that every transaction queues, and that therefore shows whether a transaction is open. */
    private static final Command PING = Command.of("ping");

    private final RespConnection connection;
    private final RedisSession session;

    /** Whether {@code CLIENT CACHING} applies to the next command or the open transaction. */
    private boolean isCachingGiven;

    ClientTrackingCommands(RespConnection connection, RedisSession session) {
        this.connection = connection;
        this.session = session;
    }

    private @Nullable ClientTrackingSettings settings() {
        return connection.info().tracking();
    }

    private boolean isIn(ClientTrackingSettings.Mode mode) {
        ClientTrackingSettings settings = settings();
        return settings != null && settings.mode() == mode;
    }

    void tracking(Command command, ClientRegistry clients) {
        ClientTrackingSettings next = ClientTrackingSettings.parse(command, settings(), clients);
        RedisSession.TrackingOptions options = next == null
                ? null
                : new RedisSession.TrackingOptions(
                        next.prefixBytes(), next.noLoop(), new InvalidationMessageWriter(connection, next));
        if (session.track(options)) {
            connection.info().tracking(next);
            setCachingGiven(false);
        }
    }

    void caching(Command command) {
        if (settings() == null) {
            throw new CommandException("ERR CLIENT CACHING can be called only when the client is in tracking mode with"
                    + " OPTIN or OPTOUT mode enabled");
        }
        boolean yes = command.is(1, "yes");
        if (!yes && !command.is(1, "no")) {
            throw CommandException.syntax();
        }
        ClientTrackingSettings.Mode needed =
                yes ? ClientTrackingSettings.Mode.OPTIN : ClientTrackingSettings.Mode.OPTOUT;
        if (!isIn(needed)) {
            throw new CommandException("ERR CLIENT CACHING " + (yes ? "YES" : "NO")
                    + " is only valid when tracking is enabled in " + needed + " mode.");
        }
        setCachingGiven(true);
        session.reply(ReplySink::ok);
    }

    /** Ends the effect of {@code CLIENT CACHING} after the command or transaction that it applies to. */
    void afterCommand(Command command) {
        if (isCachingGiven && !command.name().equals("client") && !session.collects(PING)) {
            setCachingGiven(false);
        }
    }

    private void setCachingGiven(boolean isGiven) {
        isCachingGiven = isGiven;
        session.setCacheable(isIn(ClientTrackingSettings.Mode.OPTIN) == isGiven);
    }

    void getRedir() {
        long id = connection.info().redirectId();
        session.reply(sink -> sink.integer(id));
    }

    void trackingInfo() {
        ClientTrackingSettings settings = settings();
        List<String> flags = settings == null ? List.of("off") : flags(settings);
        List<byte[]> prefixes = settings == null ? List.of() : settings.prefixBytes();
        long redirectId = connection.info().redirectId();
        session.reply(sink -> {
            sink.map(3);
            sink.text("flags");
            sink.set(flags.size());
            flags.forEach(sink::text);
            sink.text("redirect");
            sink.integer(redirectId);
            sink.text("prefixes");
            sink.array(prefixes.size());
            prefixes.forEach(sink::bulk);
        });
    }

    private List<String> flags(ClientTrackingSettings settings) {
        List<String> flags = new ArrayList<>(List.of("on"));
        if (settings.mode() != ClientTrackingSettings.Mode.DEFAULT) {
            flags.add(settings.mode().name().toLowerCase(Locale.ROOT));
        }
        if (isCachingGiven) {
            flags.add(settings.mode() == ClientTrackingSettings.Mode.OPTIN ? "caching-yes" : "caching-no");
        }
        if (settings.noLoop()) {
            flags.add("noloop");
        }
        if (settings.isRedirectBroken()) {
            flags.add("broken_redirect");
        }
        return flags;
    }
}
