/**
 * The state machine thread: applies committed entries, runs reads, and sends each connection's replies in order.
 *
 * <p><b>A busy follower applies its entries every 5 ms</b> while none of its clients waits ({@code ApplyBatcher}),
 * because waking the state machine thread costs more than applying a small entry. Any read applies the delayed entries
 * first.
 *
 * <p><b>An I/O thread answers up to 64 short reads in the place of the sleeping state machine thread</b>
 * ({@code ShortReadRunner}), with the same queues and checks. That saves two wake-ups. Larger batches go to the state
 * machine thread, because one thread would then limit the rate. Reading a published version of the state without any
 * queue showed no clear gain on two cores, and made writes cost a fifth more. On two cores it showed no clear gain, a
 * version after each batch made the clone's writes cost a fifth more, and it needs a second implementation of every
 * check and statistic.
 *
 * <p><b>Commands that no leader accepted return to the state machine thread</b>
 * ({@code ReplicationRequestDispatcher.requeue}), which resends them in connection order. Each command carries a count
 * of the commands returned before it, and a command with an outdated count is returned too, so no command overtakes
 * another. The event loop can't retry them itself, because it does not know the connection's earlier reads.
 *
 * <p><b>A machine whose replay is verified is saved at a clean stop</b>, after the event loop has ended, so that no
 * entry follows the snapshot ({@code StatePersistence}). The next start compacts the log in its place, and writes a
 * backup, because no program can replay an archive across an unversioned change. Before it stops, a node waits briefly
 * until it has applied its log; otherwise a majority might first execute an acknowledged write with the new program.
 *
 * <p><b>A starting node previews the users in its own log</b> ({@code UserFreshnessTracker}), and holds commands back
 * until it has caught up ({@code StartupAdmission}). Waiting for a leader in every case would end {@code low} reads
 * without a quorum.
 *
 * <p><b>Connections are answered round-robin</b> ({@code ReplyScheduler}), 64 KiB at a time, and the state machine
 * thread checks for other work after 8 MiB. Otherwise a hundred clients with large replies could occupy that thread
 * until the leader is replaced.
 */
package dev.huck.runtime.apply;
