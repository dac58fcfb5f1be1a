/**
 * Sessions, and what they claim: locks, elections, semaphores and barriers. {@link dev.huck.coordination.lock.Locks} is
 * the state, a pure function of its calls; the commands are built on it.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.coordination.lock;
