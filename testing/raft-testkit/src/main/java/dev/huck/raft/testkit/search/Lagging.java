package dev.huck.raft.testkit.search;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.testkit.core.Durable;
import java.util.List;

/** The initial state of a cluster whose first entries are compacted, and whose last node has none of those entries. */
final class Lagging {
    static final LogPosition COVERED = new LogPosition(1, 1);

    private Lagging() {}

    static Durable ahead(Durable disk, Configuration configuration) {
        return new Durable(new HardState(1, 0), COVERED, List.of(), COVERED, configuration, Loss.NONE);
    }
}
