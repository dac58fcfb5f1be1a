/**
 * Huck's API: turn a data structure into a fault-tolerant cluster.
 *
 * <p>Write a {@link Machine}, a deterministic state machine that handles commands, and open a {@link Node} with it:
 *
 * <pre>{@code
 * public final class Tickets implements Machine {
 *     private long ticket;
 *
 *     public void command(Applier applier, Command command) {
 *         switch (command.name()) {
 *             case "ticket" -> applier.write(context -> ++ticket, Reply::integer);
 *             case "last" -> applier.read(context -> ticket, Reply::integer);
 *             default -> throw CommandException.unknown(command);
 *         }
 *     }
 *
 *     public Snapshot snapshot() {
 *         long captured = ticket;
 *         return out -> out.writeLong(captured);
 *     }
 *
 *     public void restore(DataInput in) throws IOException {
 *         ticket = in.readLong();
 *     }
 * }
 *
 * Node node = Node.open(Path.of("tickets"), "127.0.0.1:7500", Tickets::new);
 * }</pre>
 *
 * <p>The first node creates a cluster; others join it with {@link Options#join}. Send commands with any Redis client,
 * or in the same process with {@link Node#client}.
 *
 * <p>The other types form tiers. Read only as far as your program needs.
 *
 * <h2>1. A first state machine</h2>
 *
 * <p>Five types suffice: a {@link Node} passes each {@link Command} to your {@link Machine}, which tells the
 * {@link Applier} whether the command reads or writes, and captures its state as a {@link Snapshot}. The functions that
 * you pass write their result to a {@link Reply}, or throw a {@link CommandException}.
 *
 * <h2>2. Typed services</h2>
 *
 * <p>Instead of a {@code Machine}, you can write a Java interface whose methods are marked {@link Read} or {@link Write},
 * and call it through {@link Client#as(Class)}. Three annotations let a service change while its cluster runs:
 * {@link Since} adds a part, {@link Formerly} renames one, and {@link Retired} prepares the removal of a write.
 *
 * <h2>3. Running in production</h2>
 *
 * <ul>
 *   <li>Configure a node with {@link Options}, and choose its guarantees with {@link Consistency} and {@link Durability}.
 *   <li>Declare commands with arity, keys and help in a {@link CommandTable}.
 *   <li>Handle a {@link HuckException}, and retry safely with an {@link ExactlyOnceClient}.
 *   <li>Run work on one node at a time as a {@link LeaderTask}.
 *   <li>Change the membership with {@link Node#changeMembers}, and upgrade with {@link Machine#versions}.
 *   <li>Monitor with {@link Node#status}, {@link Node#metrics} and a {@link NodeListener}.
 *   <li>Find the records of status and membership in {@link dev.huck.raft.api.admin}.
 *   <li>Inspect or repair a stopped node's data as a {@link NodeDirectory}.
 * </ul>
 *
 * <h2>4. More data than one heap or one leader can take</h2>
 *
 * <p>{@link Groups} runs several state machines in one cluster, each with its own log and leader. A state machine that
 * implements {@link DiskState} keeps its data in an embedded store.
 *
 * <h2>5. Optional interfaces and extensions</h2>
 *
 * <ul>
 *   <li>A {@link DroppedTickHandler} learns that the cluster has dropped a tick that failed on all nodes.
 *   <li>A {@link SchemaAware} state machine describes its writes, so that a node with a conflicting program is refused.
 *   <li>{@link Sharding} and {@link CommandTips} divide a state machine's keys among shards.
 *   <li>{@link KeyListener} and the package {@link dev.huck.raft.api.redis} serve a state machine that imitates Redis.
 *   <li>The package {@link dev.huck.raft.api.spi} is for authors of log stores, transports and backup stores.
 * </ul>
 *
 * <p>At run time an engine, a log store and a transport must be on the class path or module path, for example
 * {@code raft-core}, {@code log-segment} and {@code transport-redcon}.
 */
package dev.huck.raft.api;
