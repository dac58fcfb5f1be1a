package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the cost of TLS by alternating between a plain cluster and a cluster that uses TLS for clients and between
 * nodes.
 */
final class TlsOverheadScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    private static final int NEW_CONNECTIONS = 200;

    @Override
    public String name() {
        return "tls";
    }

    /** The measurements of one cluster: either the cluster with TLS or the cluster without TLS. */
    private static final class ClusterCosts {
        private final BenchmarkedHuckCluster cluster;
        private final RepeatedMeasurements unpipelinedCpu = new RepeatedMeasurements();
        private final RepeatedMeasurements pipelinedCpu = new RepeatedMeasurements();
        private final RepeatedMeasurements rate = new RepeatedMeasurements();
        private final RepeatedMeasurements connectionCpu = new RepeatedMeasurements();

        private ClusterCosts(BenchmarkedHuckCluster cluster) {
            this.cluster = cluster;
        }

        private void add(BenchmarkScenarioContext context) throws IOException {
            unpipelinedCpu.add(SetCommandLoad.BASE
                    .withConnections(50, 1)
                    .run(cluster, context.seconds(10))
                    .usage()
                    .serverMicros());
            LoadResult result = SetCommandLoad.BASE.run(cluster, context.seconds(10));
            pipelinedCpu.add(result.usage().serverMicros());
            rate.add(result.perSecond());
            connectionCpu.add(cpuPerNewConnection(cluster));
        }

        /** Returns the CPU time of all nodes for a client that connects, sends one command and disconnects. */
        private static double cpuPerNewConnection(ServerUnderTest server) throws IOException {
            String address = server.address();
            ResourceMonitor watch = server.resourceMonitor();
            watch.begin();
            for (int i = 0; i < NEW_CONNECTIONS; i++) {
                OneShotClient.call(address, "PING");
            }
            return watch.end(NEW_CONNECTIONS).serverMicros();
        }
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        Path certificate = context.folder().resolve("node.crt");
        Path key = context.folder().resolve("node.key");
        makeCertificate(certificate, key);
        try (BenchmarkedHuckCluster plain = context.cluster(3);
                BenchmarkedHuckCluster secure = context.cluster(
                        3, "--tls-cert", "" + certificate, "--tls-key", "" + key, "--tls-ca", "" + certificate)) {
            ClusterCosts without = new ClusterCosts(plain);
            ClusterCosts with = new ClusterCosts(secure);
            for (ClusterCosts each : List.of(without, with)) {
                SetCommandLoad.BASE.warmUp(each.cluster, context.seconds(30));
            }
            for (int i = 0; i < ROUNDS; i++) {
                without.add(context);
                with.add(context);
            }
            findings.accept(compare(
                    "CPU time per SET with TLS, pipeline 1", with.unpipelinedCpu, without.unpipelinedCpu, "µs"));
            findings.accept(
                    compare("CPU time per SET with TLS, pipeline 16", with.pipelinedCpu, without.pipelinedCpu, "µs"));
            findings.accept(compare("throughput with TLS, pipeline 16", with.rate, without.rate, "SET/s"));
            findings.accept(
                    compare("CPU time per new connection with TLS", with.connectionCpu, without.connectionCpu, "µs"));
        }
    }

    private static ScenarioResult compare(
            String what, RepeatedMeasurements with, RepeatedMeasurements without, String unit) {
        return ScenarioResult.of(what, with.median(), unit).withBaseline(without.median());
    }

    /** Creates one self-signed certificate that all nodes use, also as their certificate authority. */
    private static void makeCertificate(Path certificate, Path key) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=bench -addext subjectAltName=IP:127.0.0.1"
                        .split(" ")));
        command.addAll(List.of("-keyout", "" + key, "-out", "" + certificate));
        try {
            Files.createDirectories(certificate.resolveSibling(""));
            Process openssl = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (openssl.onExit().join().exitValue() != 0) {
                throw new ScenarioSkippedException("openssl can't make a certificate");
            }
        } catch (IOException e) {
            throw new ScenarioSkippedException("there is no openssl on the PATH to make a certificate");
        }
    }
}
