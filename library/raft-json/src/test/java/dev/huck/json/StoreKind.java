package dev.huck.json;

import dev.huck.btree.TreeOwner;
import dev.huck.btree.stored.StoredTrees;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.table.MemoryTableStore;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Where a test keeps its tables. On disk, nodes use RocksDB, and drivers use a {@link MemoryTableStore}. */
enum StoreKind {
    HEAP("heap"),
    DISK("rocksdb");

    /** Most writes find some of their rows in the store, and some among the changes. */
    private static final long MAX_CHANGED_BYTES = 2_000;

    private final String option;

    StoreKind(String option) {
        this.option = option;
    }

    void choose(Options.Builder options) {
        options.tableStore(option);
    }

    Node open(Path folder, Supplier<Machine> program) {
        return Node.open(
                Options.builder()
                        .directory(folder)
                        .address("127.0.0.1:0")
                        .tableStore(option)
                        .build(),
                program);
    }

    TestCluster start(int nodes, Supplier<Machine> program) {
        return TestCluster.of(nodes, program).options(this::choose).start();
    }

    <T> void test(Class<T> service, T implementation, Path folder, TestService.Test<T, RuntimeException> test)
            throws IOException {
        if (this == HEAP) {
            test.run(TestService.of(service, implementation));
        } else {
            TestService.onDisk(service, implementation, folder, test);
        }
    }

    <T> ServiceDriver driver(Class<T> service, T implementation) {
        return new ServiceDriver(service, implementation, this == HEAP ? null : new Disk(new MemoryTableStore()));
    }

    /** Starts a program with the data of a driver, which stays usable. On disk, the program opens the driver's commit, as a node does. */
    <T> ServiceDriver restart(ServiceDriver earlier, Class<T> service, T implementation) throws IOException {
        if (earlier.disk == null || !(earlier.machine instanceof TreeOwner before)) {
            return driver(service, implementation).restore(earlier.machine.snapshot());
        }
        Disk copy = earlier.disk.commitAndCopy(earlier.machine, before);
        ServiceDriver next = new ServiceDriver(service, implementation, copy);
        if (!(next.machine instanceof TreeOwner after)) {
            return next.restore(earlier.machine.snapshot());
        }
        DataInputStream commit = new DataInputStream(new ByteArrayInputStream(copy.trees.committedState()));
        copy.trees.readReferences(
                before.programFingerprint() != 0 && before.programFingerprint() == after.programFingerprint(),
                () -> next.machine.restore(commit));
        return next;
    }

    static final class Disk {
        final StoredTrees trees;
        private final MemoryTableStore store;

        Disk(MemoryTableStore store) {
            this.store = store;
            try {
                trees = StoredTrees.open(store, () -> MAX_CHANGED_BYTES);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private Disk commitAndCopy(Machine machine, TreeOwner owner) throws IOException {
            trees.saveReferences(() -> {
                owner.releaseCaptures();
                Snapshot snapshot = machine.snapshot();
                byte[] state = ServiceDriver.bytesOf(snapshot);
                snapshot.discard();
                owner.releaseCaptures();
                trees.commit(state);
            });
            return new Disk(store.copy());
        }
    }
}
