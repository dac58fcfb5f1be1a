/**
 * Commands for keys of any type and for whole databases, and the names of keyspace events.
 *
 * <p>A {@code SCAN} cursor is the position and hash of the next key, so any node finds that key nearby. The keys of the
 * last 10,000 cursors are cached, in case they are deleted. A tree in hash order would cost either 8 bytes per key or
 * the sorted reply of {@code KEYS}.
 */
package dev.huck.example.clone.command.key;
