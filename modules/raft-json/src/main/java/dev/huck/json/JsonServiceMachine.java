package dev.huck.json;

import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;

/** A typed service whose implementation is saved as JSON. */
final class JsonServiceMachine extends ServiceMachine {
    private final JsonMachine snapshots;

    JsonServiceMachine(ServiceInterface service, Object implementation) {
        super(service, implementation);
        snapshots = new JsonMachine(implementation, CommandTable.EMPTY, TickSchedule.NONE);
    }

    @Override
    public Snapshot snapshot() {
        return snapshots.snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        snapshots.restore(in);
    }
}
