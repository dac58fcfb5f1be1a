/** The state machine thread: applies committed entries, runs reads, and sends each connection's replies in order. */
package dev.huck.runtime.apply;
