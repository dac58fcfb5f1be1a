package dev.huck.runtime.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryAccountsTest {
    private static final long HEAP = 8000;

    private final MemoryAccounts accounts = new MemoryAccounts();
    private final List<FakeReplica> replicas = new ArrayList<>();

    private static final class Stateless implements Machine {
        @Override
        public void command(Applier applier, Command command) {}

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    private List<Long> limit(boolean isHeapShort, long... histories) {
        for (long bytes : histories) {
            replicas.add(new FakeReplica("group" + replicas.size(), new Stateless(), bytes));
        }
        replicas.forEach(accounts::add);
        accounts.limitHistories(HEAP, isHeapShort);
        return replicas.stream().map(each -> each.historyBytes).toList();
    }

    @Test
    void historiesWithinAnEighthOfTheHeapStay() {
        assertEquals(List.of(900L, 100L), limit(false, 900, 100));
    }

    @Test
    void longHistoriesShareWhatTheShortOnesLeaveOfHalfTheBudget() {
        assertEquals(List.of(200L, 100L, 200L, 0L), limit(false, 900, 100, 300, 0));
    }

    @Test
    void shortHeapKeepsLittleHistory() {
        assertEquals(List.of(62L), limit(true, 900));
    }
}
