package dev.huck.raft.api;

/**
 * Work that only the leader does, such as a periodic job or a call to another system. Register the task on every node
 * with {@link Node#whileLeader} or, for all groups of a kind, with {@link Options.Builder#whileLeader}.
 *
 * <p><b>Start.</b> A run starts when the node has become the leader and has applied all entries of earlier leaders.
 *
 * <p><b>End.</b> The run's thread is interrupted, once, when the node stops or notices that it no longer leads. A task
 * that returns is not run again in the same term. If a task throws while its node still leads, the exception is logged,
 * and the task runs again after a second. That delay doubles, up to 30 seconds, while the task keeps failing.
 *
 * <p><b>Threading.</b> Each run has its own daemon thread, and may block. Runs of one task never overlap on one node:
 * the next run waits until the previous run has ended. Runs on <em>different</em> nodes may overlap, because a leader
 * that is paused or cut off notices late that it was replaced. The client and the term protect against such a run.
 */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Does the work of one term.
     *
     * @param client a client whose writes enter the log only in this term. Later writes are refused with
     *     {@code CLUSTERDOWN} and never forwarded, even if this node leads again. A write that was in progress when the
     *     term ended may be answered {@code UNKNOWN}; if it takes effect, it does so before the next leader's run
     *     starts. Administrative commands, such as {@code CONFIG SET}, are not restricted. The client is closed when
     *     this method ends
     * @param term the Raft term, which is higher for each later leader of the group, also after a restore or a drop. Pass it to other systems as a
     *     fencing token, so that they can refuse the requests of a former leader
     * @throws Exception if the work fails or is interrupted
     */
    void run(Client client, long term) throws Exception;
}
