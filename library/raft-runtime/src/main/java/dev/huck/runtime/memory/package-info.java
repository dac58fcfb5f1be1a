/**
 * The node's account of memory: the heap, and the budget for clients' commands and replies.
 *
 * <p><b>Every queue is limited, and overflow is reported.</b> The budget ({@code NodeEnvironment.memoryBudget}) is at
 * most an eighth of the heap. Client data counts from its arrival. Beyond the budget, commands get {@code BUSY}, but
 * each connection's first 4 KiB are free, so small clients are still served. An applied write whose reply is too long
 * to keep gets {@code UNKNOWN}: closing the connection would lose earlier replies, and a plain error would invite a
 * retry.
 *
 * <ul>
 *   <li>Commands and buffered replies of all connections ({@code ClientMemoryBudget}). Limit: the budget, plus an
 *       eighth for refusals. On overflow: {@code BUSY}, then the connection is closed.
 *   <li>Commands and buffered replies of one connection ({@code ConnectionBackpressure}). Limit: a quarter of the
 *       budget, at most 16 MiB; 4,096 commands. On overflow: reading pauses.
 *   <li>Subscriptions, and the state machine's data for connections ({@code ClientMemoryBudget}). Limit: half of the
 *       budget. On overflow: {@code BUSY}.
 *   <li>Unflushed replies ({@code ReplyScheduler}). Limit: 64 KiB per connection, 1 MiB in total, plus one reply. On
 *       overflow: flush.
 *   <li>Flushed replies; partly received commands (the transport). Limit: the budget, each.
 *   <li>Tracked keys; unsent invalidations ({@code KeyTracker}). Limit: half of the budget, each, divided among the
 *       shards. On overflow: the oldest key, or all keys, are invalidated.
 *   <li>Blocked commands of the cluster ({@code BlockedCommandTable}). Limit: 64 MiB. On overflow: {@code BUSY}.
 *   <li>Cached replies to a follower's blocked commands ({@code BlockedCommandReplyCache}). Limit: 1 MiB per follower.
 *       On overflow: {@code UNKNOWN} if the reply is lost.
 *   <li>Pending read-index rounds ({@code ReadIndex}). Limit: 4,096. On overflow: {@code BUSY}.
 *   <li>Subscriber counts of the cluster ({@code SubscriberCountTable}). Limit: the subscriptions that each member's
 *       budget admits.
 *   <li>Messages that wait for a subscription's confirmation ({@code ClientSubscriptions}). Limit: 1 MiB per
 *       connection. On overflow: the confirmation is sent early.
 *   <li>Client sessions ({@code SessionLimits}). Limit: {@code maxSessions}, {@code totalBytes}. On overflow: the
 *       longest idle session ends.
 *   <li>Unapplied proposals; cached entries; entries passed to the state machine ({@code ConsensusLimits}). Limit:
 *       {@code budgetBytes}; {@code cacheBytes}; {@code applyBytes}.
 *   <li>Entries, snapshot chunks or forwarded commands in flight to a peer ({@code ConsensusLimits}). Limit:
 *       {@code windowBytes}, {@code windowMessages}. On overflow: sending pauses.
 *   <li>Received entries and snapshot chunks ({@code InboundMessageLimiter}). Limit: twice {@code windowBytes}, or one
 *       message. On overflow: dropped and resent.
 *   <li>Received forwarded commands and replies ({@code InboundMessageLimiter}). Limit: the budget, or one message. On
 *       overflow: the link ends with {@code UNKNOWN}.
 *   <li>Other received messages ({@code InboundMessageLimiter}). Limit: 16 MiB, or one message. On overflow: dropped.
 *   <li>Messages that await the recording of their sender's incarnation ({@code DeferredMessageBuffer}). Limit: 1 MiB,
 *       and 64 per member. On overflow: dropped.
 *   <li>Outgoing messages that await a durable term ({@code MessagesAwaitingPersist}). Limit: 256. On overflow: the
 *       oldest is dropped.
 *   <li>Addresses of non-members ({@code SenderAddressCache}). Limit: 64. On overflow: the longest silent is dropped.
 *   <li>Administrative requests. Limit: one per connection.
 * </ul>
 *
 * <p>Queues between threads hold only data that this list counts.
 *
 * <p><b>Applying an entry takes bounded memory</b>, because every replica and every replay repeats it. The limits below
 * are local to a node, all its groups share them, and they leave the entry's result unchanged. Messages are not
 * delivered while their command runs, because it may still block or fail.
 *
 * <ul>
 *   <li>Messages that have a receiver on this node; a shard's undelivered messages ({@code PendingMessages},
 *       {@code UndeliveredMessages}). Limit: half of the budget. On overflow: a gap, which disconnects the subscribers
 *       of the channels with its prefix.
 *   <li>Signals ({@code PendingSignals}). Limit: only for topics of blocked commands; repetitions are counted; 2
 *       million runs, on every node alike. On overflow: a pending signal is not repeated.
 *   <li>Replies for a session, a follower or a router; a router's unconsumed output ({@code ReplyCodec},
 *       {@code RecordingConnection}). Limit: the budget. On overflow: {@code NOREPLY}; a subscriber is disconnected.
 *   <li>A reply for an in-process client ({@code ReplyResultCollector}). Limit: a quarter of the heap. On overflow:
 *       {@code NOREPLY}.
 *   <li>{@code MONITOR} lines ({@code PubSubService}). Limit: a quarter of the budget. On overflow: the monitors are
 *       disconnected.
 *   <li>Entries for the archive ({@code ArchiveQueue}). Limit: half of the budget, at most 64 MiB; each group holds at
 *       most 4 MiB and one entry while it writes. On overflow: the oldest are dropped, and a backup follows.
 * </ul>
 *
 * <p><b>A nearly full heap refuses writes before they are proposed</b> ({@code OutOfMemoryWriteGuard}). Only a garbage
 * collection reveals the live size, so {@code HeapMonitor} triggers a collection when the old generation may have
 * passed a threshold. A concurrent collection ({@code G1ConcurrentCollection}) causes no election, but can leave up to
 * 15 % of a region's garbage, so writes may be refused a little sooner. No state machine counts its bytes exactly. The
 * estimates ({@code MemoryAccounts}) only tell the operator what fills the heap, and which histories to shorten.
 *
 * <p><b>The last threshold refuses every write that is not known to free memory</b>, so a forgotten flag is safe. It
 * lies low enough for a node to restart in the same heap.
 */
package dev.huck.runtime.memory;
