package dev.huck.json;

import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;

/** A typed service whose implementation is saved as JSON. */
final class JsonServiceMachine extends ServiceMachine {
    private final JsonMachine snapshots;

    JsonServiceMachine(ServiceInterface service, Object implementation) {
        super(service, implementation);
        snapshots = new JsonMachine(implementation, versions().newest());
    }

    @Override
    Optional<JsonStateCodec> jsonCodec() {
        return Optional.of(snapshots.codec());
    }

    @Override
    public Snapshot snapshot() {
        return TimerStorage.addTo(snapshots.snapshot(), executor.capture());
    }

    @Override
    public void restore(DataInput in) throws IOException {
        snapshots.restore(executor.restore(in));
    }
}
