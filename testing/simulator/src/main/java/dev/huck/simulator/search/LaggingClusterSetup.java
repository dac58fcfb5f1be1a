package dev.huck.simulator.search;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.simulator.core.DurableState;
import java.util.List;

/** The initial state of a cluster whose first entries are compacted, and whose last node has none of those entries. */
final class LaggingClusterSetup {
    static final LogPosition COVERED = new LogPosition(1, 1);

    private LaggingClusterSetup() {}

    static DurableState ahead(DurableState disk, Configuration configuration) {
        return new DurableState(new HardState(1, 0), COVERED, List.of(), COVERED, configuration, DataLossCause.NONE);
    }
}
