/**
 * Locks, elections, semaphores and barriers, and the sessions that claim them.
 * {@link dev.huck.coordination.lock.LockState} holds the state, which depends only on the calls made to it; the
 * commands are built on that class.
 *
 * <p>A blocked client can't renew an implicit session. So the state machine periodically wakes the command, which runs
 * and renews only if the client is still connected.
 *
 * <p>A session has at most 10,000 keys, and one step expires sessions with at most as many, which bounds that step. In
 * the checksum, deadlines count from the lease clock's present time, because nothing depends on that clock's origin.
 *
 * <p>A {@code GrantHold} does not last for the longest possible time to live, which is an hour. A backup knows the
 * longest time to live that it has seen. A namespace that is about to be dropped or replaced stops granting, and
 * reports that of its holders ({@code LeaseAware}).
 */
@org.jspecify.annotations.NullMarked
package dev.huck.coordination.lock;
