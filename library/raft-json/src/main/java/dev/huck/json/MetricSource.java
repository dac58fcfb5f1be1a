package dev.huck.json;

import dev.huck.raft.api.Metric;
import java.util.List;

/** Lets the implementation of a {@linkplain Machines#of typed service} add metrics to those of its node. */
public interface MetricSource {
    /**
     * Measures the state, without changing it. Called between two commands, and without a {@link CallContext}.
     *
     * @return the metrics, as for {@link dev.huck.raft.api.Machine#measurements}
     */
    List<Metric> measurements();
}
