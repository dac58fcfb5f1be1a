/**
 * The per-connection queues through which a connection's thread passes commands to the state machine thread.
 *
 * <p><b>A queued command carries only what its kind needs.</b> {@code QueuedWrite}, {@code QueuedRead} and
 * {@code QueuedLocalCommand} are subclasses, not parts, so that a plain {@code SET} or {@code GET} stays one object.
 * Only a blocking command has a {@code BlockingState}, and only a forwarded command a {@code ForwardingState}.
 *
 * <p><b>A connection's state is split by the thread that changes it.</b> The connection's thread owns
 * {@code CommandPipeline} and {@code ClientStatus}, and the state machine thread {@code ReplyQueue},
 * {@code DispatchState} and {@code ReadState}. Only counters are changed by several threads: those of
 * {@code ConnectionBackpressure}, which also decide who may write replies, and two that keep dispatched commands in
 * order.
 *
 * <p><b>A client with more than 64 KiB of unread replies is not answered</b> ({@code ReplyQueue.canAnswerMore}), except
 * for reads that precede a write being applied. Once such deferred commands fill half of the budget, they run anyway,
 * and the transport disconnects the clients with the most unread replies. No timeout disconnects such a client, because
 * it may only be slow.
 */
package dev.huck.runtime.queue;
