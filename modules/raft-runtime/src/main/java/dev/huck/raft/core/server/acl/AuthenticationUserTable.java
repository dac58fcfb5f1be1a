package dev.huck.raft.core.server.acl;

/**
 * The ACL users with which this node authenticates clients. This table never reverts to an older version, although the
 * state machine does while it is rebuilt. Used only on the state machine thread, unless stated otherwise.
 */
public final class AuthenticationUserTable {
    private volatile AclUserTable table = AclUserTable.EMPTY;
    /** The index of the log entry as of which the user table is current. */
    private long appliedIndex;

    private AclUserTable reported = AclUserTable.EMPTY;

    /** Returns the current user table. Thread-safe. */
    public AclUserTable get() {
        return table;
    }

    /** Publishes the users as of an applied entry. Call before the entry's replies are sent. */
    public void applied(long index, AclUserTable users) {
        if (index >= appliedIndex) {
            appliedIndex = index;
            if (!table.isSame(users)) {
                table = users;
            }
        }
    }

    /** Whether the users have changed since the last call. */
    public boolean pollChanged() {
        boolean changed = !table.isSame(reported);
        reported = table;
        return changed;
    }
}
