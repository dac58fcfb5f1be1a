package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimDisk;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the node file (term, vote and identity) from a simulated disk without changing the disk. */
final class NodeFileReader {
    private NodeFileReader() {}

    /** Returns the record that would survive a power failure; null if there is none. */
    static @Nullable NodeRecord read(SimDisk disk) throws IOException {
        try (NodeFile file =
                NodeFile.open(disk.topAfterPowerCut().mount(new IoCrashInjector(() -> {}), SimIoModel.NONE))) {
            return file.record();
        }
    }
}
