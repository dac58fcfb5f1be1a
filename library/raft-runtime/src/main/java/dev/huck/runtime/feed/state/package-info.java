/** The replicated feed: the events that writes have emitted, and the positions of named consumers. */
package dev.huck.runtime.feed.state;
