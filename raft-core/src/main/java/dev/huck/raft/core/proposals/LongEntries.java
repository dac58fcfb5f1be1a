package dev.huck.raft.core.proposals;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes large log entries on a separate thread, one at a time, and optionally compresses them. Allocating hundreds of
 * megabytes can take most of an election timeout, during which the event loop could send no heartbeats. Called only on
 * the event-loop thread.
 */
public final class LongEntries {
    private final Supplier<Stage> stages;
    private final Consumer<Runnable> turns;
    private final Runnable admit;
    private @Nullable Stage stage;

    /** The writes whose entry is being encoded, and the parameters of that encoding. */
    private List<Request> begun = List.of();

    private List<? extends @Nullable Origin> begunOrigins = List.of();
    private boolean begunCompressed;

    private byte @Nullable [] encoded;

    /**
     * @param stages creates the encoding thread when the first large entry arrives. No other work may run on that
     *     thread, because no other write is proposed until the entry is encoded
     * @param turns runs a task on the event loop
     * @param admit called when an entry is ready; it must {@link #take} the entry, which is otherwise discarded
     */
    public LongEntries(Supplier<Stage> stages, Consumer<Runnable> turns, Runnable admit) {
        this.stages = stages;
        this.turns = turns;
        this.admit = admit;
    }

    /** Returns the writes whose entry is being encoded; none if there is no such entry. */
    public List<Request> begun() {
        return begun;
    }

    /**
     * Returns the encoded entry of these writes, without timestamp and random seed; null if the entry is not ready yet.
     * The entry is encoded again if a member that can't read origins or compressed entries has joined meanwhile.
     */
    public byte @Nullable [] take(
            List<Request> writes, List<Command> commands, List<? extends @Nullable Origin> origins, boolean compress) {
        byte[] taken = encoded;
        encoded = null;
        if (begun.equals(writes) && begunOrigins.equals(origins) && begunCompressed == compress) {
            return taken;
        }
        List<Request> next = new ArrayList<>(writes); // Copied so that ready() can distinguish this attempt from an earlier one by identity.
        begun = next;
        begunOrigins = origins;
        begunCompressed = compress;
        if (stage == null) {
            stage = stages.get();
        }
        stage.execute(() -> {
            byte[] plain = Entries.commands(0, 0, commands, origins);
            byte[] entry = compress ? Entries.compressed(plain) : plain;
            turns.accept(() -> ready(next, entry));
        });
        return null;
    }

    public void stop() {
        if (stage != null) {
            stage.close();
        }
    }

    private void ready(List<Request> writes, byte[] entry) {
        if (begun != writes) {
            return; // One of these writes has failed meanwhile, or they are encoded again.
        }
        encoded = entry;
        admit.run();
        encoded = null;
        if (begun == writes) {
            begun = List.of();
        }
    }
}
