package dev.huck.runtime.user;

/** Holds the cluster's ACL users as of the last applied log entry. Used only on the state machine thread. */
public final class AppliedAclUserTable {
    private AclUserTable table;

    public AppliedAclUserTable(AclUserTable table) {
        this.table = table;
    }

    public AclUserTable get() {
        return table;
    }

    public void set(AclUserTable changed) {
        table = changed;
    }
}
