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
 * Encodes long entries on another stage, one at a time, and compresses them if wanted. Allocating hundreds of megabytes can
 * take most of an election timeout, and the loop could send no heartbeats meanwhile. Loop stage only.
 */
public final class LongEntries {
    private final Supplier<Stage> stages;
    private final Consumer<Runnable> turns;
    private final Runnable admit;
    private @Nullable Stage stage;

    /** The writes whose entry is being encoded, and how that is done. */
    private List<Request> begun = List.of();

    private List<? extends @Nullable Origin> begunOrigins = List.of();
    private boolean begunCompressed;

    private byte @Nullable [] encoded;

    /**
     * Creates an encoder.
     *
     * @param stages creates the stage that encodes commands, once there is a long entry. Nothing else may run there: no other
     *     write is proposed in the meantime
     * @param turns runs a task on the loop stage
     * @param admit called when an entry is ready, and has to {@link #take} it; otherwise it is discarded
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
     * Returns the entry of these writes, without stamp and seed; null if it is not ready yet. It is encoded again if a member has
     * joined meanwhile that can't read origins or what is compressed.
     */
    public byte @Nullable [] take(
            List<Request> writes, List<Command> commands, List<? extends @Nullable Origin> origins, boolean compress) {
        byte[] taken = encoded;
        encoded = null;
        if (begun.equals(writes) && begunOrigins.equals(origins) && begunCompressed == compress) {
            return taken;
        }
        List<Request> next = new ArrayList<>(writes); // so that ready() can tell it from an earlier attempt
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
