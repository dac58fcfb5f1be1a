package dev.huck.runtime.program;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.logging.EngineLogger;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Makes the state that a version adds to a {@link SchemaAware} state machine start alike on all nodes. Until then, each node has
 * run the new program over other entries, depending on where its snapshot was.
 */
public final class AddedState {
    private static final Logger LOG = EngineLogger.of(AddedState.class);

    /** Released builds have kept the added state, so the entries that they have applied must replay in that way. */
    private static final int MIN_PROTOCOL = 6;

    private AddedState() {}

    /** Tells a state machine which versions a configuration uses, and which schema is recorded. */
    public static void setVersion(Machine machine, Configuration configuration, SchemaTable schemas) {
        if (!configuration.members().isEmpty()) {
            SchemaAware aware = SchemaAware.of(machine);
            aware.setVersionInUse(configuration.machine(), schemas.recorded());
            aware.setPeerProtocol(configuration.protocol());
        }
    }

    /**
     * Returns the state machine with which to continue after a configuration entry: the given one, or a copy in which the added
     * state has its initial values.
     *
     * @param machine has its state in the heap, and does not know of {@code next} yet
     */
    public static Machine reset(
            Machine machine,
            Configuration before,
            Configuration next,
            SchemaTable schemas,
            Supplier<Machine> machines) {
        SchemaAware aware = SchemaAware.of(machine);
        if (before.members().isEmpty()
                || next.protocol() < MIN_PROTOCOL
                || !((next.machine() > before.machine() && aware.addsState(next.machine()))
                        || (next.protocol() > before.protocol() && aware.addsStateInProtocol(next.protocol())))) {
            return machine;
        }
        Snapshot snapshot = machine.snapshot();
        try {
            if (snapshot.isDisabled()) {
                return machine;
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(new DataOutputStream(bytes));
            Machine copy = machines.get();
            copy.restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
            setVersion(copy, before, schemas);
            return copy;
        } catch (IOException e) {
            // Stopping would not help, because the state is the cause, and the previous program can no longer run.
            LOG.error(
                    "the state that version {} adds keeps the values that earlier writes have given it, which may differ"
                            + " between the nodes, because the state can't be saved: {}",
                    next.machine(),
                    e.getMessage());
            return machine;
        } finally {
            snapshot.discard();
        }
    }
}
