/** The part of the replicated state that holds the blocked commands. */
package dev.huck.runtime.blocking.state;
