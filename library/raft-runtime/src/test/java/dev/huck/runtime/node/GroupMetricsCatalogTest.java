package dev.huck.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Metric.Sample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupMetricsCatalogTest {
    @Test
    void metricsOfOneNameAreMergedUnlessTheirTypesDiffer() {
        Metric counter = new Metric("keys", Metric.Type.COUNTER, "Other.", List.of(new Sample(Map.of(), 3, List.of())));
        List<Metric> merged = GroupMetricsCatalog.merge(List.of(
                Metric.gauge("keys", "Keys.", 1),
                GroupMetricsCatalog.labelled(Metric.gauge("keys", "Keys, too.", 2), "a"),
                GroupMetricsCatalog.labelled(counter, "b")));
        List<Sample> samples =
                List.of(new Sample(Map.of(), 1, List.of()), new Sample(Map.of("group", "a"), 2, List.of()));
        assertEquals(List.of(new Metric("keys", Metric.Type.GAUGE, "Keys.", samples)), merged);
    }

    @Test
    void ownLabelOfAStateMachineIsKept() {
        Metric own =
                new Metric("lag", Metric.Type.GAUGE, "Lag.", List.of(new Sample(Map.of("group", "x"), 1, List.of())));
        assertEquals(
                Map.of("group", "a", "exported_group", "x"),
                GroupMetricsCatalog.labelled(own, "a").samples().get(0).labels());
    }
}
