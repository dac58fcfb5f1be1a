package dev.huck.runtime.machine;

import dev.huck.common.ReplicaRecords;
import java.util.Iterator;
import java.util.List;

/** Shows a read the failed writes and the current feed of its replica. */
record LiveReplicaRecords(ReplicatedState state, FailedWrites failed) implements ReplicaRecords {
    @Override
    public List<Failure> failures() {
        return failed.newest();
    }

    @Override
    public int eventCount() {
        return state.clients().feed().events().count();
    }

    @Override
    public Iterator<Event> eventsBefore(long position) {
        return state.clients().feed().events().before(position);
    }

    @Override
    public List<String> consumerNames() {
        return state.clients().feed().consumerNames();
    }

    @Override
    public Consumer consumer(String name) {
        return state.clients().feed().consumer(name);
    }
}
