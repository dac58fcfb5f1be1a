package dev.huck.runtime.user;

import java.util.function.UnaryOperator;

/**
 * The ACL users with which this node authenticates clients. This table never reverts to an older version, although the
 * state machine does while it is rebuilt. After a start, it has the users as of the end of the node's log. Thread-safe.
 */
public final class AuthenticationUserTable {
    private volatile AclUserTable table = AclUserTable.EMPTY;
    private AclUserTable applied = AclUserTable.EMPTY;
    /** The index of the log entry as of which the applied users are current. */
    private long appliedIndex;
    /** The index of the last previewed entry. Until that index is applied, the table is ahead of the applied users. */
    private long previewIndex;

    private AclUserTable reported = AclUserTable.EMPTY;

    /** Returns the current user table. */
    public AclUserTable get() {
        return table;
    }

    /** Publishes the users as of an applied entry. Call before the entry's replies are sent. */
    public synchronized void applied(long index, AclUserTable users) {
        if (index >= appliedIndex) {
            appliedIndex = index;
            applied = users;
            if (index >= previewIndex && !table.isSame(users)) {
                table = users;
            }
        }
    }

    /** Publishes the change that an entry of the log will make, unless that entry is applied already. */
    public synchronized void preview(long index, UnaryOperator<AclUserTable> change) {
        if (index > appliedIndex) {
            previewIndex = index;
            table = change.apply(table);
        }
    }

    /** Returns to the applied users, because a previewed entry that is not committed by now may have been truncated. */
    public synchronized void endPreview() {
        previewIndex = 0;
        table = applied;
    }

    /** Whether the users have changed since the last call. State machine thread only. */
    public boolean pollChanged() {
        AclUserTable current = table;
        boolean changed = !current.isSame(reported);
        reported = current;
        return changed;
    }
}
