/** The per-connection queues through which a connection's thread passes commands to the state machine thread. */
package dev.huck.runtime.queue;
