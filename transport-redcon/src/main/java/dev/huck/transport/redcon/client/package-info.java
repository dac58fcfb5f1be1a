/**
 * RESP client connections: dispatching their commands, sending their replies, the connection limits, and the commands
 * that the transport answers itself.
 *
 * <p><b>Replies.</b> The engine may flush at any time, to push messages. A flush hands the bytes to the event loop by
 * an atomic exchange, and consecutive flushes share one system call. Short messages for a slow client are coalesced,
 * because separately they would need fourteen times the memory. Each switch of {@code CLIENT REPLY} is queued as a
 * {@code Session.reply} that writes nothing.
 *
 * <p><b>Limits.</b> A batch is one read of at most 64 KiB. While more than 64 KiB wait for a client,
 * {@code ClientConnection.isWritable} is false, and the engine holds back that client's commands. With {@code epoll},
 * the kernel buffers at most 128 KiB of unsent bytes per client, instead of 3 MB.
 *
 * <p>A client with more than {@code maxOutputBytes} of unread replies is disconnected. It can hold that much plus one
 * flush, and a growing buffer may double the memory. A single large reply counts only against the memory that all
 * replies share. If that memory is too small, the client gets an error and stays connected.
 *
 * <p>The partial commands of all clients share {@code memoryBudgetBytes}. Beyond that, a client gets {@code BUSY} and
 * is disconnected. The first 4 KiB per client are not counted, so short commands always fit. A command's array counts
 * with its unused capacity, which is up to a quarter of the command or of the budget. An unfinished refused transaction
 * times out like a partial command.
 *
 * <p><b>Push messages.</b> The transport parses {@code CLIENT TRACKING} and formats invalidations, and the engine
 * tracks the keys. A redirected message is queued as a {@code Session.reply} of its target, because only the target's
 * event loop knows who may write to that connection. At most 16 MiB of such messages wait; beyond that, one message
 * invalidates all keys.
 *
 * <p>The event loop writes {@code MOVING} between two batches of replies, so the engine only names the target node. A
 * forwarding node names no address to node-redis, which never returns from an address that it can't reach. Nor does a
 * node that replies {@code MOVED}, because that library's cluster client would move without refreshing its topology. On
 * a {@code MOVING} without an address, node-redis fails an assertion unless it has asked for one. The prefixes
 * {@code internal-} and {@code external-} can't decide this, because they say only whether the load balancer's address
 * is private.
 */
package dev.huck.transport.redcon.client;
