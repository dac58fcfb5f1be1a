package dev.huck.example.clone.command.blocking;

import dev.huck.example.clone.command.support.NumKeysArgument;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.function.Consumer;

/** The logic that {@code LMPOP}, {@code ZMPOP} and their blocking variants share. */
public final class MultiPopHandlers {
    private final BlockingPops blocking;
    private final StoredValue.DataType kind;
    private final String start;
    private final String end;
    private final ElementPopper popper;

    /** The part of a multi-key pop that depends on the data type. */
    @FunctionalInterface
    public interface ElementPopper {
        /** Pops elements from a non-empty key, and returns a function that writes them to the reply as one array. */
        Consumer<Reply> take(WriteContext context, byte[] key, MultiPopArguments pop);
    }

    /**
     * Creates the handlers for one data type.
     *
     * @param start the keyword for the start of a collection, such as {@code LEFT}
     * @param end the keyword for the end of a collection, such as {@code RIGHT}
     */
    public MultiPopHandlers(
            BlockingPops blocking, StoredValue.DataType kind, String start, String end, ElementPopper popper) {
        this.blocking = blocking;
        this.kind = kind;
        this.start = start;
        this.end = end;
        this.popper = popper;
    }

    public void check(Command command) {
        MultiPopArguments.of(command, 0, start, end);
    }

    public void checkBlocking(Command command) {
        MultiPopArguments.of(command, 1, start, end);
        BlockingPops.timeout(command, 0);
    }

    public void pop(WriteContext context, Command command, Reply reply) {
        if (!take(context, command, reply, MultiPopArguments.of(command, 0, start, end))) {
            reply.nilArray();
        }
    }

    public void popOrBlock(WriteContext context, Command command, Reply reply) {
        MultiPopArguments pop = MultiPopArguments.of(command, 1, start, end);
        NumKeysArgument keys = pop.keys();
        if (!take(context, command, reply, pop)
                && !blocking.tryBlock(
                        context, command, keys.first(), keys.end(), kind, BlockingPops.timeout(command, 0))) {
            reply.nilArray();
        }
    }

    /** Pops from the first usable key. Returns false, without replying, if all keys are empty. */
    private boolean take(WriteContext context, Command command, Reply reply, MultiPopArguments pop) {
        NumKeysArgument keys = pop.keys();
        byte[] key = blocking.findReadyKey(context, command, keys.first(), keys.end(), kind);
        if (key == null) {
            return false;
        }
        // The pop may be refused, so the reply starts only after it.
        Consumer<Reply> taken = popper.take(context, key, pop);
        reply.array(2);
        reply.bulk(key);
        taken.accept(reply);
        return true;
    }
}
