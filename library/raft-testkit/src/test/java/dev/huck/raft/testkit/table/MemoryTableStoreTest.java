package dev.huck.raft.testkit.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemoryTableStoreTest extends TableStoreMapContract {
    private MemoryTableStore store = new MemoryTableStore();

    @Override
    protected TableStore open() {
        store = store.reopen();
        return store;
    }

    @Test
    void crashKeepsTheSyncedBatchesAndASeededPrefixOfTheOthers() throws IOException {
        Set<Integer> survivors = new TreeSet<>();
        for (int seed = 0; seed < 40; seed++) {
            survivors.add(batchesAfterCrash(seed));
            assertEquals(batchesAfterCrash(seed), batchesAfterCrash(seed));
        }
        assertEquals(Set.of(2, 3, 4, 5), survivors);
    }

    private static int batchesAfterCrash(long seed) throws IOException {
        MemoryTableStore crashing = new MemoryTableStore();
        for (int i = 1; i <= 5; i++) {
            try (TableStore.Batch batch = crashing.newBatch()) {
                batch.put(number(i), number(i));
                batch.write(i == 2);
            }
        }
        MemoryTableStore recovered = crashing.crash(seed);
        assertThrows(IOException.class, crashing::view);
        int count = TableModel.contents(recovered).size();
        try (TableStore.View view = recovered.view()) {
            assertEquals(1, recovered.openViews());
            assertEquals(
                    count,
                    view.scan(number(1), number(count + 1), false, 9, 999).size());
        }
        assertEquals(0, recovered.openViews());
        return count;
    }
}
