package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.core.server.acl.ConnectionPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * What a client has chosen for its connection, and what therefore applies in every group that the connection uses.
 *
 * @param login null for a client with all permissions, which can't log in
 * @param name set with {@code CLIENT SETNAME}
 * @param protocol the version of RESP
 * @param database chosen with {@code SELECT}
 * @param isNoTouch set with {@code CLIENT NO-TOUCH}
 * @param isCacheable whether the client may cache replies while it has tracking on
 * @param reads set with {@code RAFT READ}
 */
public record ConnectionSettings(
        ConnectionPrincipal.@Nullable Login login,
        String name,
        int protocol,
        int database,
        boolean isNoTouch,
        boolean isCacheable,
        ReadOptions reads) {
    /** Returns a copy with all permissions, for the commands that a node adds to those of its client. */
    public ConnectionSettings asOwner() {
        ConnectionPrincipal.Login owner =
                login == null ? null : new ConnectionPrincipal.Login(login.user(), true, true);
        return new ConnectionSettings(owner, name, protocol, database, isNoTouch, isCacheable, reads);
    }

    public ConnectionSettings withDatabase(int selected) {
        return new ConnectionSettings(login, name, protocol, selected, isNoTouch, isCacheable, reads);
    }

    /** Whether this is the same instance as other settings. Each change creates a new instance. */
    @SuppressWarnings(
            "ReferenceEquality") // this runs for each command, and returning false for equal settings is harmless
    public boolean isSame(@Nullable ConnectionSettings other) {
        return this == other;
    }
}
