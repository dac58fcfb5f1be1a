/**
 * Sends a follower's commands to the leader at most once. The follower learns the outcome of a plain write from the log. For a
 * blocking command, a {@code medium} read, a large write or a lagging follower, the leader runs the command and sends the reply.
 */
package dev.huck.runtime.forwarding;
