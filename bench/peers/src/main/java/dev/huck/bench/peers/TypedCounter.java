package dev.huck.bench.peers;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Write;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@link ReplicatedCounter} as a typed service. */
interface TypedCounter {
    @Write
    CompletionStage<Long> add(byte[] command);

    static Machine machine(ReplicatedCounter published) {
        State state = new State();
        state.published = published;
        return Machines.of(TypedCounter.class, state);
    }

    /** Keeps the sum in a field for snapshots, and publishes it for the benchmark's check. */
    final class State implements TypedCounter {
        private transient ReplicatedCounter published = new ReplicatedCounter();
        private long sum;

        @Override
        public CompletionStage<Long> add(byte[] command) {
            sum += ByteBuffer.wrap(command).getLong();
            published.set(sum);
            return CompletableFuture.completedFuture(sum);
        }
    }
}
