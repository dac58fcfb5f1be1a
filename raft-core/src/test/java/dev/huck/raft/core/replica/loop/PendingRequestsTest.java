package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingRequestsTest {
    private final PendingRequests pending = new PendingRequests();

    private void propose(long index, long term) {
        ClientRequest write = (ClientRequest) Proxy.newProxyInstance(
                ClientRequest.class.getClassLoader(),
                new Class<?>[] {ClientRequest.class},
                (self, method, arguments) -> index + "/" + term);
        pending.proposed(new LogPosition(index, term), List.of(write), 0);
    }

    @Test
    void truncationDoesNotFailWritesProposedInTheSameIteration() {
        propose(4, 1);
        propose(5, 1);
        propose(6, 1);
        pending.endIteration();
        propose(7, 3);
        assertEquals("[5/1, 6/1]", pending.overwritten(5).toString());
        pending.endIteration();
        assertEquals("[4/1, 7/3]", pending.overwritten(0).toString());
        assertTrue(pending.isEmpty());
    }

    @Test
    void writesAreLostIfAnotherEntryIsCommittedAtOrAfterTheirIndex() {
        propose(4, 1);
        propose(5, 1);
        propose(6, 2);
        List<ClientRequest> lost = new ArrayList<>();
        assertNull(pending.committed(new LogEntry(5, 2, LogEntryCodec.noop(0)), lost));
        assertEquals("[4/1, 5/1]", lost.toString());
        assertEquals("[6/2]", Arrays.toString(pending.committed(new LogEntry(6, 2, LogEntryCodec.noop(0)), lost)));
    }
}
