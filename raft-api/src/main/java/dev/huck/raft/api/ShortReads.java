package dev.huck.raft.api;

/**
 * For a {@link Machine} whose reads take less time than waking its thread. While the state machine's thread sleeps, one
 * of the node's other threads takes its place, usually the one that has received the reads, and answers them.
 *
 * <p>That thread runs the read's functions, {@link #isShort} and {@link dev.huck.raft.api.redis.RedisHooks#prefetch}. It has the data to itself
 * and sees all earlier changes, so the code still needs no locks, and the read's guarantees are the same. But the code
 * must not depend on which thread runs it, as a {@link ThreadLocal} or the transactions of some stores do.
 */
public interface ShortReads {

    /**
     * Whether a read never blocks, and ends within about 0.1 ms. A longer read would delay other clients and the
     * node's heartbeats. Called just before the read would run, so this method may look at the data. It must neither
     * change the data nor throw.
     *
     * @param read the client's command, for which {@link Machine#command} has chosen a read
     * @return false to leave the read to the state machine's thread
     */
    boolean isShort(Command read);
}
