/**
 * The simulated environment: virtual time, randomness, hosts with their disks, processes and client connections.
 *
 * <p>The simulated node is the unchanged production class. It reaches the outside only through a
 * {@code NodeEnvironment}, which the simulator implements. {@code SimWorld} is a single event queue, ordered by time
 * and then by creation, and one seed determines the whole run. The trace hash covers every event's time, node, kind and
 * content, and is the same on every JDK.
 *
 * <ul>
 *   <li>{@code SimEventThread}: A thread whose tasks run in order, one event each. A blocking call spends virtual
 *       time: the task's later effects happen later, and the thread is busy until then.
 *   <li>{@code SimDisk}, {@code SimLog}: A killed process loses no written data. A power failure loses, keeps or tears
 *       each unsynced block and file name, and loses a suffix of the log's unsynced changes.
 *   <li>{@code IoCrashInjector}: Crashes before, during or after any I/O operation or send. The process is marked dead
 *       before {@code SimulatedCrash} is thrown, so exception handlers have no effect.
 *   <li>{@code SimNetwork}: Delayed, dropped, duplicated, reordered, corrupted and replayed frames, and one-way
 *       partitions. Frames are bytes, so the codec runs.
 *   <li>{@code SimOperator}: Membership changes, leadership transfers, snapshots and restarts.
 *   <li>Clients: {@code PipeliningClient} never retries. {@code RetryingSessionClient} drops 30 % of its replies and
 *       retries at random nodes. {@code StaleReadClient} reveals how fresh a follower believes its data to be.
 *   <li>{@code SimApplication}: Integer registers, append-only lists, blocking queues, or a user's state machine
 *       ({@code Storm}).
 * </ul>
 */
package dev.huck.raft.testkit.sim.world;
