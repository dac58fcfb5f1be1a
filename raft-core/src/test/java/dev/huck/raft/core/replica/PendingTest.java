package dev.huck.raft.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.contract.Request;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingTest {
    private final Pending pending = new Pending();

    private void propose(long index, long term) {
        Request write = (Request) Proxy.newProxyInstance(
                Request.class.getClassLoader(),
                new Class<?>[] {Request.class},
                (self, method, arguments) -> index + "/" + term);
        pending.proposed(new LogPosition(index, term), List.of(write), 0);
    }

    @Test
    void truncatingTheStoreDoesNotFailWritesThatFollowInTheSameTurn() {
        propose(4, 1);
        propose(5, 1);
        propose(6, 1);
        pending.endTurn();
        propose(7, 3);
        assertEquals("[5/1, 6/1]", pending.overwritten(5).toString());
        pending.endTurn();
        assertEquals("[4/1, 7/3]", pending.overwritten(0).toString());
        assertTrue(pending.isEmpty());
    }
}
