package dev.huck.raft.api;

import java.time.Duration;

/**
 * For a {@link Machine} that grants leases, such as locks with a time to live. A client relies on its lease until that
 * expires, also if the group is dropped or restored meanwhile. So the node asks a group how long its leases last before it
 * drops or replaces the group, and makes the next group of that name wait as long. That applies to groups of the default
 * kind. The methods are called on any thread.
 */
public interface LeaseAware {
    /**
     * Returns a write after which the group grants no new lease for at least some time. The write may run more than once. Its
     * reply is the number of seconds for which a client may rely on a lease that was granted or requested before, counted from
     * the client's last renewal.
     *
     * @param duration a whole number of seconds, at least one
     * @return the write
     */
    Command holdGrants(Duration duration);

    /**
     * Returns how long an empty group waits if its predecessor could not be asked.
     *
     * @return the longest lease that a client can get
     */
    Duration maxLease();

    /**
     * Returns the first {@linkplain Machine#versions version} that has the write of {@link #holdGrants}.
     *
     * @return by default 1
     */
    default int firstVersionWithHold() {
        return 1;
    }
}
