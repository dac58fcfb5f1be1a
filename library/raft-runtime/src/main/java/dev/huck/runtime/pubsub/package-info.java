/** The messages that this node pushes to its clients: pub/sub messages, MONITOR lines and invalidations of caches. */
package dev.huck.runtime.pubsub;
