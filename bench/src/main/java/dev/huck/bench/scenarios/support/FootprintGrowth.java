package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.cluster.NodeFootprint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The footprints of a cluster's nodes at two moments. */
public record FootprintGrowth(List<NodeFootprint> before, List<NodeFootprint> after) {
    public static List<NodeFootprint> measure(BenchmarkedHuckCluster cluster) throws IOException {
        List<NodeFootprint> footprints = new ArrayList<>();
        for (HuckNodeProcess node : cluster.nodes()) {
            footprints.add(node.footprint());
        }
        return footprints;
    }

    /** Returns the largest growth of a figure on any node. */
    public double largest(ToDoubleFunction<NodeFootprint> figure) {
        return IntStream.range(0, before.size())
                .mapToDouble(node -> figure.applyAsDouble(after.get(node)) - figure.applyAsDouble(before.get(node)))
                .max()
                .orElseThrow();
    }
}
