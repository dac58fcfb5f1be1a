/** The replicated feed: the events that writes have emitted, and the positions of named consumers. */
package dev.huck.raft.core.server.feed;
