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
 * <table> <caption>Where to look</caption>
 * <tr><th>to</th><th>use</th></tr>
 * <tr><td>declare commands with arity, keys and help</td><td>{@link CommandTable}</td></tr>
 * <tr><td>configure a node</td><td>{@link Options}</td></tr>
 * <tr><td>choose the guarantees of reads and writes</td><td>{@link Consistency}, {@link Durability}</td></tr>
 * <tr><td>retry safely</td><td>{@link ExactlyOnceClient}</td></tr>
 * <tr><td>change the cluster's membership</td><td>{@link Node#changeMembers}</td></tr>
 * <tr><td>monitor a node</td><td>{@link Node#status}, {@link Node#metrics}, {@link NodeListener}</td></tr>
 * <tr><td>inspect or repair a stopped node's data</td><td>{@link NodeDirectory}</td></tr>
 * </table>
 *
 * <p>At run time an engine, a log store and a transport must be on the class path or module path, for example
 * {@code raft-core}, {@code log-segment} and {@code transport-redcon}.
 */
package dev.huck.raft.api;
