/**
 * The replicated state that snapshots contain, and the deterministic execution of committed commands on that state.
 * This package knows neither connections nor consensus.
 *
 * <p><b>The store commits the engine's state with its own</b> ({@code DiskStateKeeper}, {@code EngineState}). Sessions,
 * users, time and blocked commands are part of the commit point, so no crash can separate them from the data. The store
 * must not become durable at other entries, because the replies that sessions remember can't be recomputed for skipped
 * entries.
 *
 * <p><b>A snapshot is installed between two commits.</b> The first commits index 0, which means that the store has no
 * state. After a crash, the node clears the store and installs the snapshot's file again.
 *
 * <p><b>A store has no earlier copy of its state.</b> If it has committed a wrong result, it is rebuilt only if the log
 * reaches back to a full snapshot or to the first entry. Otherwise the node stays out of service, and keeps its data.
 *
 * <p><b>A logged write was routed by some program</b>, so a node stops if its own program would not route that write
 * ({@code LoggedWriteCheck}). The one exception is a typed service, for a write that the recorded schema lacks too
 * ({@code SchemaAware.isUnknownAddition}): that is a newer program's addition, which that program refuses too. Other
 * state machines get no such exception, because only a schema shows that the newer program refuses the write.
 *
 * <p><b>Replicated time never stops.</b> A timestamp is at least the previous timestamp plus nine tenths of the
 * monotonic time since. A read that relies on the local clock runs again after a {@code TICK} entry
 * ({@code ReplicatedTimeTickScheduler}). So every time that a client has seen is in the log, and the next leader's time
 * cannot be earlier. A read that calls {@code nanos()} gets a tick only if the last entry is older than 100 ms, and at
 * most one. A follower measures its clock's skew at its own ticks, or a fast clock would cost a tick for each read.
 * There are no periodic ticks, because an idle cluster would write.
 */
package dev.huck.runtime.machine;
