package dev.huck.json;

import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs the writes of {@link Machines#json}, and undoes those that fail by accident once no member runs 1.0.0. */
final class JsonWrites {
    private final UndoableState state;
    private boolean undoes;

    JsonWrites(Object state) {
        this.state = new UndoableState(state);
    }

    void setPeerProtocol(int protocol) {
        undoes = protocol >= ServiceTimers.DATES_PROTOCOL;
    }

    long writtenBytes() {
        return state.writtenBytes();
    }

    void onRestore() {
        state.forget();
    }

    void run(WriteContext context, Reply reply, UndoableState.Write write, int bytes) {
        if (undoes) {
            state.write(context, reply, write, write, bytes);
            return;
        }
        try {
            write.run(context, reply);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
