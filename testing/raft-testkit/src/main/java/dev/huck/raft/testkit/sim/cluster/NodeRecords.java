package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.NodeRecord;
import dev.huck.raft.testkit.sim.world.IoCost;
import dev.huck.raft.testkit.sim.world.IoGate;
import dev.huck.raft.testkit.sim.world.SimDisk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the node file (term, vote and identity) from a simulated disk without changing the disk. */
final class NodeRecords {
    private NodeRecords() {}

    /** Returns the record that would survive a power failure; null if there is none. */
    static @Nullable NodeRecord read(SimDisk disk) throws IOException {
        try (NodeFile file = NodeFile.open(disk.topAfterPowerCut().mount(new IoGate(() -> {}), IoCost.NONE))) {
            return file.record();
        }
    }
}
