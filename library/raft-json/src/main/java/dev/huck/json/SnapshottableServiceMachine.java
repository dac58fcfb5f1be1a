package dev.huck.json;

import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A typed service whose implementation writes its own snapshots, from the version of its {@code snapshot} method on. */
final class SnapshottableServiceMachine extends ServiceMachine {
    /** Precedes the implementation's data, where a snapshot in JSON has its length. */
    static final int MARKER = 0xFE68756B;

    private final Snapshottable state;
    private final int since;
    /** Null unless the program supports a version that is saved as JSON. */
    private final @Nullable JsonMachine json;

    SnapshottableServiceMachine(ServiceInterface service, Snapshottable state) {
        super(service, state);
        this.state = state;
        since = since(state.getClass());
        if (since > versions().oldest()) {
            json = new JsonMachine(state, versions().newest());
        } else {
            json = null;
            JsonMachine.refuseProxy(state);
            StateOwnership.acquire(state);
            notifyListener();
        }
    }

    /** Returns the version from which a class writes its own snapshots; 0 if it is no {@link Snapshottable}, or is on disk. */
    static int since(Class<?> state) {
        try {
            return Snapshottable.class.isAssignableFrom(state) && !DiskState.class.isAssignableFrom(state)
                    ? SinceModule.since(state.getMethod("snapshot"))
                    : 0;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private Optional<JsonMachine> jsonInUse() {
        return Optional.ofNullable(versionInUse() < since ? json : null);
    }

    @Override
    Optional<JsonStateCodec> jsonCodec() {
        return jsonInUse().map(JsonMachine::codec);
    }

    @Override
    public Snapshot snapshot() {
        Snapshot data = jsonInUse()
                .map(JsonMachine::snapshot)
                .orElseGet(() -> TimerStorage.prepend(out -> out.writeInt(MARKER), state.snapshot()));
        return TimerStorage.addTo(data, executor.capture());
    }

    @Override
    public void restore(DataInput in) throws IOException {
        DataInput data = executor.restore(in);
        int first = data.readInt();
        if (first == MARKER) {
            state.restore(data);
            notifyListener();
        } else if (json != null) {
            json.codec().restore(JsonMachine.read(first, data));
        } else {
            throw new IOException(
                    state.getClass().getSimpleName() + " has not written this snapshot. If the service was"
                            + " saved as JSON so far, mark its method snapshot() @Since with the service's next version");
        }
    }

    private void notifyListener() {
        if (state instanceof RestoreListener listener) {
            listener.afterRestore();
        }
    }
}
