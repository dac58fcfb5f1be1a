package dev.huck.json;

import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;

/** A typed service whose implementation is saved as JSON. */
final class JsonServiceMachine extends ServiceMachine {
    private final JsonMachine snapshots;

    JsonServiceMachine(ServiceInterface service, Object implementation) {
        super(service, implementation);
        snapshots = new JsonMachine(
                implementation,
                CommandTable.EMPTY,
                TickSchedule.NONE,
                versions().newest());
    }

    @Override
    public void setVersionInUse(int version, String recordedSchema) {
        super.setVersionInUse(version, recordedSchema);
        snapshots.codec().addedFields().setVersionInUse(version, recordedSchema);
    }

    @Override
    public boolean needsEarlierSchema() {
        return snapshots.codec().addedFields().hasEarlyFields();
    }

    @Override
    public boolean addsState(int version) {
        return snapshots.codec().addedFields().hasFieldsUpTo(version);
    }

    @Override
    public Snapshot snapshot() {
        return TimerStorage.addTo(snapshots.snapshot(), timers.queue());
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(JsonChecksum.capture(checksum -> {
            snapshots.codec().addTo(checksum);
            timers.addTo(checksum);
        }));
    }

    @Override
    public void restore(DataInput in) throws IOException {
        TimerStorage.Split<DataInput> saved = TimerStorage.split(in);
        timers.restore(saved.timers());
        snapshots.restore(saved.rest());
    }
}
