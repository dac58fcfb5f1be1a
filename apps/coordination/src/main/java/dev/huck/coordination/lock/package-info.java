/**
 * Locks, elections, semaphores and barriers, and the sessions that claim them. {@link dev.huck.coordination.lock.LockState}
 * holds the state, which depends only on the calls made to it; the commands are built on that class.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.coordination.lock;
