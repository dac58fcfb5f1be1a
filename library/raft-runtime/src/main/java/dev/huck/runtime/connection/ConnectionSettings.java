package dev.huck.runtime.connection;

import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.user.ConnectionPrincipal.Login;
import org.jspecify.annotations.Nullable;

/**
 * What a client has chosen for its connection, and what therefore applies in every group that the connection uses. The
 * {@link ClientSession} has the current settings, and each command takes them along.
 *
 * @param login null for a client with all permissions, which can't log in
 * @param name set with {@code CLIENT SETNAME}
 * @param protocol the version of RESP
 * @param database chosen with {@code SELECT}
 * @param isNoTouch set with {@code CLIENT NO-TOUCH}
 * @param isCacheable whether the client may cache replies while it has tracking on
 * @param reads set with {@code RAFT READ}
 * @param tracking set with {@code CLIENT TRACKING}; null while tracking is off. The relay sends it separately
 */
public record ConnectionSettings(
        @Nullable Login login,
        String name,
        int protocol,
        int database,
        boolean isNoTouch,
        boolean isCacheable,
        ReadOptions reads,
        RedisSession.@Nullable TrackingOptions tracking) {
    /** The settings of a new client with all permissions. */
    static final ConnectionSettings INITIAL =
            new ConnectionSettings(null, "", 2, 0, false, true, ReadOptions.DEFAULT, null);

    /** Returns a copy with all permissions, for the commands that a node adds to those of its client. */
    public ConnectionSettings asOwner() {
        return login == null ? this : withLogin(new Login(login.user(), true, true));
    }

    ConnectionSettings withLogin(@Nullable Login value) {
        return new ConnectionSettings(value, name, protocol, database, isNoTouch, isCacheable, reads, tracking);
    }

    ConnectionSettings withClient(String newName, int newProtocol) {
        return new ConnectionSettings(login, newName, newProtocol, database, isNoTouch, isCacheable, reads, tracking);
    }

    ConnectionSettings withDatabase(int value) {
        return new ConnectionSettings(login, name, protocol, value, isNoTouch, isCacheable, reads, tracking);
    }

    ConnectionSettings withNoTouch(boolean value) {
        return new ConnectionSettings(login, name, protocol, database, value, isCacheable, reads, tracking);
    }

    ConnectionSettings withCacheable(boolean value) {
        return new ConnectionSettings(login, name, protocol, database, isNoTouch, value, reads, tracking);
    }

    ConnectionSettings withReads(ReadOptions value) {
        return new ConnectionSettings(login, name, protocol, database, isNoTouch, isCacheable, value, tracking);
    }

    ConnectionSettings withTracking(RedisSession.@Nullable TrackingOptions value) {
        return new ConnectionSettings(login, name, protocol, database, isNoTouch, isCacheable, reads, value);
    }

    /** Whether this is the same instance as other settings. Each change creates a new instance. */
    @SuppressWarnings(
            "ReferenceEquality") // this runs for each command, and returning false for equal settings is harmless
    public boolean isSame(@Nullable ConnectionSettings other) {
        return this == other;
    }
}
