/**
 * The parts of a node that every engine has: its API, the assembly of its server, its metrics and its leader tasks.
 *
 * <p><b>A listener or callback that waits for its own node gets an exception</b> ({@code DeadlockCheckedFuture}).
 * Running callbacks on another thread would cost every in-process command a thread switch.
 *
 * <p><b>A leader task's commands carry its term</b> ({@code ClientStatus.fence}), which the engine checks where it
 * proposes entries. So {@code LeaderTaskRunner} may notice a change of leader late, and simply polls. Closing the
 * task's client is not enough, because queued writes would still be forwarded. Node events may be dropped. One thread
 * polls the tasks of all groups ({@code LeaderTasks}). A kind's task runs only on a replica that serves clients,
 * because a dropped group's folder may still elect itself.
 */
package dev.huck.runtime.node;
