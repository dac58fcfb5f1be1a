package dev.huck.raft.core.users;

/** Holds the cluster's ACL users as of the last applied log entry. Used only on the state machine thread. */
public final class CurrentUsers {
    private UserTable table;

    public CurrentUsers(UserTable table) {
        this.table = table;
    }

    public UserTable get() {
        return table;
    }

    public void set(UserTable changed) {
        table = changed;
    }
}
