package dev.huck.raft.api;

/**
 * Writes the reply to a command from its result.
 *
 * @param <R> the result
 */
@FunctionalInterface
public interface Responder<R> {

    /**
     * Writes exactly one reply.
     *
     * @param reply receives the reply
     * @param result the result of the {@link Mutation} or {@link Query}
     */
    void respond(Reply reply, R result);
}
