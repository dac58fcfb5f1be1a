package dev.huck.example.clone.common;

import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.function.Consumer;

/** The logic that {@code LMPOP}, {@code ZMPOP} and their blocking variants share. */
public final class MultiPops {
    private final Waiting waiting;
    private final Value.Kind kind;
    private final String start;
    private final String end;
    private final Taker taker;

    /** The part of a multi-key pop that depends on the data type. */
    @FunctionalInterface
    public interface Taker {
        /** Pops elements from a non-empty key, and returns a function that writes them to the reply as one array. */
        Consumer<Reply> take(WriteContext context, byte[] key, MultiPop pop);
    }

    /**
     * Creates the handlers for one data type.
     *
     * @param start the keyword for the start of a collection, such as {@code LEFT}
     * @param end the keyword for the end of a collection, such as {@code RIGHT}
     */
    public MultiPops(Waiting waiting, Value.Kind kind, String start, String end, Taker taker) {
        this.waiting = waiting;
        this.kind = kind;
        this.start = start;
        this.end = end;
        this.taker = taker;
    }

    public void check(Command command) {
        MultiPop.of(command, 0, start, end);
    }

    public void checkWaiting(Command command) {
        MultiPop.of(command, 1, start, end);
        Waiting.patience(command, 0);
    }

    public void pop(WriteContext context, Command command, Reply reply) {
        if (!take(context, command, reply, MultiPop.of(command, 0, start, end))) {
            reply.nilArray();
        }
    }

    public void popOrWait(WriteContext context, Command command, Reply reply) {
        MultiPop pop = MultiPop.of(command, 1, start, end);
        NumKeys keys = pop.keys();
        if (!take(context, command, reply, pop)
                && !waiting.begins(context, command, keys.first(), keys.end(), kind, Waiting.patience(command, 0))) {
            reply.nilArray();
        }
    }

    /** Pops from the first usable key. Returns false, without replying, if all keys are empty. */
    private boolean take(WriteContext context, Command command, Reply reply, MultiPop pop) {
        NumKeys keys = pop.keys();
        byte[] key = waiting.available(context, command, keys.first(), keys.end(), kind);
        if (key == null) {
            return false;
        }
        Consumer<Reply> taken = taker.take(context, key, pop); // The pop may be refused, so the reply starts only after it.
        reply.array(2);
        reply.bulk(key);
        taken.accept(reply);
        return true;
    }
}
