/**
 * The stream data type, its consumer groups and its commands.
 *
 * <p>{@code XREAD BLOCK} goes into the log, because only logged commands can block. A new entry wakes all readers of
 * its stream in the order of their arrival. Unlike with lists, this does not stop at the first reader that stays
 * blocked, because the next reader may want an earlier ID or belong to another group. {@code XREADGROUP} creates its
 * consumer before it blocks, although a blocked command should change nothing. All nodes apply that attempt, and
 * repeating it is harmless.
 *
 * <p>A stream's value holds the time of its next tick ({@code StreamTimers}), so snapshots, {@code COPY} and
 * {@code RENAME} carry that time.
 */
package dev.huck.example.clone.command.stream;
