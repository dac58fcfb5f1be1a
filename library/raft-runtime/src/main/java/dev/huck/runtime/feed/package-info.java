/**
 * Reads the feed for clients.
 *
 * <p><b>Events are replicated state</b> ({@code ReplicatedFeed}), beside the sessions, so snapshots, moves, backups and
 * a state on disk carry them without code of their own. A command's events are part of its result's hash, so a replica
 * or a replay that emits other events is noticed. Events can't be read from the log, which has only commands, and is
 * compacted.
 *
 * <p><b>The first event of a term takes the replicated time as its position</b>, and the others count on
 * ({@code RetainedEvents}). So no restore needs a hook, and a position that is not in the feed reveals a consumer of an
 * abandoned history. The log index could not serve as the position, because a restore repeats it.
 *
 * <p><b>Retention ignores consumers</b>, because what serves an outsider is given up before a write is refused.
 * {@code emit} never fails, so it can't leave a write half done.
 *
 * <p><b>A read waits on its own replica</b> ({@code FeedReader}). A blocking command would cost a log entry for each
 * wait, and pushed messages have no back pressure.
 */
package dev.huck.runtime.feed;
