/**
 * A client's routes to several groups, and the order of their replies.
 *
 * <p><b>A single channel writes straight to its socket.</b> Once the client needs a second group
 * ({@code ConnectionRouter}), that channel sends its earlier replies, and from then on each group passes its replies to
 * the client's one order, a batch at a time ({@code ReplyOrder}). A command is itself the slot of its reply
 * ({@code RoutedCommand}). The thread that fills the oldest slots writes them in the client's protocol
 * ({@code ClientOutput}). If each group encoded that protocol, a value would still be copied twice, and the relay and
 * split commands need the recorded form anyway. A value would still be copied twice, the relay and split commands need
 * the recorded form anyway, and writing the recorded replies took about 1 % of a sharded {@code SET}'s processor time.
 *
 * <p><b>A batch for several shards is answered with one flush</b>, because a write to a socket costs more than ten
 * commands. A reply waits only for commands of the same socket read that have keys and don't block, and for 20 ms or 64
 * KiB at most. A message never waits for that. All clients share one timer ({@code CoarseTimer}), because setting a
 * timer wakes a thread.
 *
 * <p><b>A route changes its replica only when the previous replica has answered everything</b> ({@code GroupRoute}). A
 * transaction or subscription can't move, so its connection is closed when its replica stops.
 */
package dev.huck.runtime.group.routing;
