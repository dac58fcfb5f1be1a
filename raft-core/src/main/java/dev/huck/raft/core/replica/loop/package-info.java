/**
 * The runtime around one consensus core: its event loop, its ordered durable writes, and the path of the server's
 * requests through the core.
 *
 * <p>While the loop's thread sleeps, a producer runs the loop's batch itself ({@code TaskQueueThread.runOrExecute}). It
 * does so after its own task, when it holds no lock; until then, other producers still wake the loop. An application's
 * thread never runs a batch, because its stack and priority are unknown. The state machine and the log are not run in
 * this way, because both may block.
 *
 * <p>Some entries are synced at every durability ({@code SyncedEntries}). Their first command marks them, because
 * released builds could not read a flag in the entry. Where one group's log depends on another's,
 * {@code DirectoryClient.sync} first commits an empty synced command there.
 *
 * <p>A node abandons an accidentally created cluster only if that cluster was never used. It does so only through a
 * restart, because a running node would have to reset consensus, log and state machine. A new node does not wait for
 * the messages of other clusters, because that would delay every first start.
 */
package dev.huck.raft.core.replica.loop;
