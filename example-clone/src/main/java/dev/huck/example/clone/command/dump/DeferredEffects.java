package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Holds a few effects back, so that another command can precede them in the stream. */
final class DeferredEffects implements ReplicationEffects.Sink {
    private final List<Consumer<ReplicationEffects.Sink>> effects = new ArrayList<>();

    @Override
    public void add(int database, Command command) {
        effects.add(sink -> sink.add(database, command));
    }

    @Override
    public void add(int database, String name, List<List<ByteBuffer>> arguments) {
        effects.add(sink -> sink.add(database, name, arguments));
    }

    @Override
    public void skip(int database, Command withEmptyValue, long valueBytes) {
        effects.add(sink -> sink.skip(database, withEmptyValue, valueBytes));
    }

    @Override
    public Runnable savepoint() {
        int size = effects.size();
        return () -> effects.subList(size, effects.size()).clear();
    }

    void sendTo(ReplicationEffects.Sink sink) {
        effects.forEach(effect -> effect.accept(sink));
    }
}
