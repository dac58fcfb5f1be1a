/** This node's pub/sub subscribers and MONITOR clients, and the delivery of messages to them. */
package dev.huck.raft.core.server.pubsub;
