package dev.huck.raft.core.users;

/**
 * The ACL users with which this node authenticates clients. This table never reverts to an older version, although the
 * state machine does while it is rebuilt. Used only on the state machine thread, unless stated otherwise.
 */
public final class KnownUsers {
    private volatile UserTable table = UserTable.EMPTY;
    /** The index of the log entry as of which the user table is current. */
    private long asOf;

    private UserTable reported = UserTable.EMPTY;

    /** Returns the current user table. Thread-safe. */
    public UserTable get() {
        return table;
    }

    /** Publishes the users as of an applied entry. Call before the entry's replies are sent. */
    public void applied(long index, UserTable users) {
        if (index >= asOf) {
            asOf = index;
            if (!table.isSame(users)) {
                table = users;
            }
        }
    }

    /** Whether the users have changed since the last call. */
    public boolean takeChange() {
        boolean changed = !table.isSame(reported);
        reported = table;
        return changed;
    }
}
