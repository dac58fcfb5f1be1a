package dev.huck.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.report.BenchmarkCase;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchmarkPlanTest {
    @Test
    void benchmarkPlansTakeNoLongerThanTheHelpTextSays() {
        assertTrue(BenchmarkPlan.quick().minutes() <= 5, BenchmarkPlan.quick()::describe);
        assertTrue(BenchmarkPlan.standard().minutes() <= 30, BenchmarkPlan.standard()::describe);
        assertTrue(BenchmarkPlan.standard().size() <= 40, BenchmarkPlan.standard()::describe);
        assertEquals(3 * 5 * 3 * 3 * 2 * 3, BenchmarkPlan.full().cases().size());
    }

    @Test
    void planMeasuresRatisAndHuckEngineWithTheSameLoads() {
        for (BenchmarkPlan plan : List.of(BenchmarkPlan.standard(), BenchmarkPlan.engines())) {
            List<BenchmarkCase> ratis = plan.cases().stream()
                    .filter(cell -> cell.backend().equals(BenchmarkCase.RATIS))
                    .toList();
            assertEquals(3, ratis.size());
            ratis.forEach(cell -> assertTrue(plan.cases().contains(cell.onBackend(BenchmarkCase.BASE.backend()))));
            assertEquals(
                    plan.cases().size() - 3,
                    plan.without(BenchmarkCase.RATIS).cases().size());
            System.out.println(plan.describe());
        }
    }

    @Test
    void casesThatShareAClusterHaveTheSameDurabilityLogStoreAndValueSize() {
        for (List<BenchmarkCase> cluster : BenchmarkPlan.full().groupByCluster()) {
            assertEquals(
                    1, cluster.stream().map(BenchmarkCase::server).distinct().count());
            assertEquals(1, cluster.stream().map(BenchmarkCase::size).distinct().count());
        }
        assertEquals(18, BenchmarkPlan.full().groupByCluster().size());
    }
}
