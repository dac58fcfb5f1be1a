/** Reads the feed for clients. */
package dev.huck.runtime.feed;
