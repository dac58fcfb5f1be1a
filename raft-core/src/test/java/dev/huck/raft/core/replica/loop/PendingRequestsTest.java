package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingRequestsTest {
    private final List<RequestContext> lost = new ArrayList<>();
    private final PendingRequests pending = new PendingRequests(lost::add);

    private record Proposed(long index, long term) implements RequestContext {
        @Override
        public String toString() {
            return index + "/" + term;
        }
    }

    private void propose(long index, long term) {
        pending.proposed(new LogPosition(index, term), new Proposed(index, term), 0);
    }

    private String overwritten(long from) {
        lost.clear();
        pending.overwritten(from);
        return lost.toString();
    }

    @Test
    void truncationDoesNotFailWritesProposedInTheSameIteration() {
        propose(4, 1);
        propose(5, 1);
        propose(6, 1);
        pending.endIteration();
        propose(7, 3);
        assertEquals("[5/1, 6/1]", overwritten(5));
        pending.endIteration();
        assertEquals("[4/1, 7/3]", overwritten(0));
        assertTrue(pending.isEmpty());
    }

    @Test
    void writesAreLostIfAnotherEntryIsCommittedAtOrAfterTheirIndex() {
        propose(4, 1);
        propose(5, 1);
        propose(6, 2);
        assertNull(pending.committed(new LogEntry(5, 2, LogEntryCodec.noop(0))));
        assertEquals("[4/1, 5/1]", lost.toString());
        assertEquals(new Proposed(6, 2), pending.committed(new LogEntry(6, 2, LogEntryCodec.noop(0))));
    }
}
