package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.ErrorReplyCounter;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.ProtocolReplyCounter;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.bench.scenarios.support.ShardLayout;
import dev.huck.harness.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Measures the inputs of the performance page's calculation for large clusters. */
final class ShardCosts {
    private static final SetCommandLoad SETS = SetCommandLoad.BASE;
    private static final int ROUNDS = 3;
    private static final double ROUND_SECONDS = 1;
    private static final double ROUTER_WARM_UP_SECONDS = 7;
    private static final int ADDED_MEMBERS = 3;
    private static final int IDLE_ROUNDS = 7;
    private static final double IDLE_ROUND_SECONDS = 1;
    /** The JIT compiler stays busy for some time after nodes have joined. */
    private static final double SETTLE_SECONDS = 20;

    private static final int REPLY_BYTES = "+OK\r\n".length();

    private ShardCosts() {}

    /** The medians for one SET or one idle second: each node's CPU time in microseconds, and the bytes between all nodes. */
    private record Cost(List<Double> micros, double bytes) {}

    /** Counts all requests, also those before and after a load's measurement. */
    private record CountingProtocol(LoadProtocol protocol, AtomicLong requests) implements LoadProtocol {
        @Override
        public int maxRequestBytes() {
            return protocol.maxRequestBytes();
        }

        @Override
        public void writeNextRequest(ByteBuffer out) {
            requests.incrementAndGet();
            protocol.writeNextRequest(out);
        }

        @Override
        public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
            return protocol.newReplyCounter(errors);
        }
    }

    /**
     * Loads only the first shard, so that each node has one role: at the shard's leader, and then through a further node,
     * which has no replica.
     */
    static void measureCommands(
            BenchmarkScenarioContext context, ShardLayout layout, LoadProtocol sets, Consumer<ScenarioResult> findings)
            throws IOException {
        BenchmarkedHuckCluster cluster = layout.cluster();
        layout.awaitSettled();
        HuckNodeProcess leader = layout.leaders().get(0);
        int leaderIndex = cluster.nodes().indexOf(leader);
        Cost direct = measure(context, cluster, leader.clusterAddress(0), sets);
        double followers =
                direct.micros().stream().mapToDouble(Double::doubleValue).sum()
                        - direct.micros().get(leaderIndex);
        findings.accept(
                ScenarioResult.of("L: CPU time per SET, leader", direct.micros().get(leaderIndex), "µs"));
        findings.accept(ScenarioResult.of("F: CPU time per SET, one follower", followers / 2, "µs"));
        findings.accept(ScenarioResult.of("B: between nodes per SET", direct.bytes(), "bytes"));

        HuckNodeProcess router = cluster.add();
        Await.retrying("fourth node", () -> cluster.hasLeaderAndAllVoters() ? router : null);
        LoadSpec warmUp = SETS.spec(List.of(router.address()), context.seconds(ROUTER_WARM_UP_SECONDS));
        Await.retrying("node that routes", () -> LoadGenerator.run(warmUp, sets, cluster.resourceMonitor()));
        Cost routed = measure(context, cluster, router.address(), sets);
        double routing = routed.micros().get(cluster.nodes().indexOf(router));
        double replicas =
                routed.micros().stream().mapToDouble(Double::doubleValue).sum() - routing;
        findings.accept(ScenarioResult.of("R: CPU time per SET, node that only routes", routing, "µs"));
        findings.accept(ScenarioResult.of("S: CPU time per routed SET, all three replicas", replicas, "µs")
                .withBaseline(followers + direct.micros().get(leaderIndex)));
        findings.accept(ScenarioResult.of("B': between nodes per routed SET", routed.bytes(), "bytes")
                .withBaseline(direct.bytes()));
    }

    private static Cost measure(
            BenchmarkScenarioContext context, BenchmarkedHuckCluster cluster, String target, LoadProtocol sets)
            throws IOException {
        List<RepeatedMeasurements> micros =
                cluster.nodes().stream().map(node -> new RepeatedMeasurements()).toList();
        RepeatedMeasurements bytes = new RepeatedMeasurements();
        LoadSpec load = SETS.spec(List.of(target), context.seconds(ROUND_SECONDS));
        for (int round = 0; round < ROUNDS; round++) {
            LoadResult result = Await.retrying("load without errors", () -> {
                CountingProtocol counted = new CountingProtocol(sets, new AtomicLong());
                long before = loopbackBytes();
                LoadResult done = LoadGenerator.run(load, counted, cluster.resourceMonitor());
                double perRequest =
                        (loopbackBytes() - before) / counted.requests().doubleValue();
                bytes.add(perRequest - sets.maxRequestBytes() - REPLY_BYTES);
                return done;
            });
            for (int node = 0; node < micros.size(); node++) {
                micros.get(node).add(result.usage().servers().get(node).micros());
            }
        }
        return new Cost(micros.stream().map(RepeatedMeasurements::median).toList(), bytes.median());
    }

    /** Compares the idle leader of a cluster without shards before and after further members have joined. */
    static void measureIdleMembers(
            BenchmarkScenarioContext context, BenchmarkedHuckCluster cluster, Consumer<ScenarioResult> findings)
            throws IOException {
        Cost before = measureIdle(context, cluster.leader());
        for (int i = 0; i < ADDED_MEMBERS; i++) {
            cluster.add();
        }
        Await.retrying("cluster of all nodes", () -> cluster.hasLeaderAndAllVoters() ? cluster : null);
        BenchmarkScenarioContext.sleep(context.seconds(SETTLE_SECONDS));
        Cost after = measureIdle(context, cluster.leader());
        double microsBefore = before.micros().get(0);
        double microsAfter = after.micros().get(0);
        findings.accept(ScenarioResult.of("CPU time of an idle leader, six members against three", microsAfter, "µs/s")
                .withBaseline(microsBefore));
        findings.accept(ScenarioResult.of(
                "H: CPU time of an idle leader per member", (microsAfter - microsBefore) / ADDED_MEMBERS, "µs/s"));
        findings.accept(ScenarioResult.of(
                "idle traffic per member", (after.bytes() - before.bytes()) / ADDED_MEMBERS, "bytes/s"));
    }

    /** Returns the cost of one second. */
    private static Cost measureIdle(BenchmarkScenarioContext context, HuckNodeProcess leader) throws IOException {
        RepeatedMeasurements micros = new RepeatedMeasurements();
        RepeatedMeasurements bytes = new RepeatedMeasurements();
        for (int round = 0; round < IDLE_ROUNDS; round++) {
            long nanosBefore = leader.cpuNanos();
            long bytesBefore = loopbackBytes();
            long begin = System.nanoTime();
            BenchmarkScenarioContext.sleep(context.seconds(IDLE_ROUND_SECONDS));
            double seconds = (System.nanoTime() - begin) / 1e9;
            bytes.add((loopbackBytes() - bytesBefore) / seconds);
            micros.add((leader.cpuNanos() - nanosBefore) / 1e3 / seconds);
        }
        return new Cost(List.of(micros.median()), bytes.median());
    }

    /** Returns the bytes that all processes have sent over the loopback interface, with TCP's and IP's headers. */
    private static long loopbackBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/net/dev")).stream()
                .map(line -> line.strip().split("[:\\s]+", -1))
                .filter(fields -> fields[0].equals("lo"))
                .map(fields -> Long.parseLong(fields[1]))
                .findAny()
                .orElseThrow(() -> new IOException("/proc/net/dev has no loopback interface"));
    }
}
