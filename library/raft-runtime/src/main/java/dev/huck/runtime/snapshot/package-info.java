/** Decides when a snapshot is due, and takes it on the state machine's thread. */
package dev.huck.runtime.snapshot;
