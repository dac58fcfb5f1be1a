package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.engine.ClientRequest;
import java.lang.reflect.Proxy;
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
}
