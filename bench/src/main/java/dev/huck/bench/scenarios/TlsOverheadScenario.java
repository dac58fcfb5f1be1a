package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures the cost of TLS by alternating between a plain cluster and a cluster that uses TLS for clients and between
 * nodes.
 */
final class TlsOverheadScenario implements ComparingScenario {
    @Override
    public String name() {
        return "tls";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        Path certificate = context.folder().resolve("node.crt");
        Path key = context.folder().resolve("node.key");
        makeCertificate(certificate, key);
        try (BenchmarkedHuckCluster plain = turns.start(() -> context.pausableCluster(3));
                BenchmarkedHuckCluster secure = turns.start(() -> context.pausableCluster(
                        3, "--tls-cert", "" + certificate, "--tls-key", "" + key, "--tls-ca", "" + certificate))) {
            ComparedLoad pipelined = new ComparedLoad(LoadOperationMix.SET, 16);
            turns.warmUp(
                    List.of(pipelined.on(secure), pipelined.on(plain)),
                    context.plan().warmUp());
            for (ComparedLoad load : List.of(pipelined, new ComparedLoad(LoadOperationMix.SET, 1))) {
                results.compare(turns, new Subject("with TLS: " + load, "without"), load.on(secure), load.on(plain));
            }
            results.compare(
                    turns,
                    new Subject("with TLS: new connections", "without"),
                    connections(secure),
                    connections(plain));
        }
    }

    /** Returns the load of a client that connects, sends one command and disconnects, again and again. */
    private static BenchmarkSubject connections(BenchmarkedHuckCluster cluster) {
        return new BenchmarkSubject(cluster, seconds -> {
            String address = cluster.address();
            connectFor(address, AlternatingRunner.LEAD_IN_SECONDS);
            ResourceMonitor monitor = cluster.resourceMonitor();
            monitor.begin();
            Histogram micros = connectFor(address, seconds);
            return new LoadSlice(
                    seconds,
                    1e6 / micros.getMean(),
                    monitor.end(micros.getTotalCount()).serverMicros(),
                    micros.getValueAtPercentile(50),
                    micros.getValueAtPercentile(99));
        });
    }

    /** Returns the microseconds that each connection took. */
    private static Histogram connectFor(String address, double seconds) throws IOException {
        Histogram micros = new Histogram(3);
        long begin = System.nanoTime();
        do {
            long before = System.nanoTime();
            OneShotClient.call(address, "PING");
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - before));
        } while (System.nanoTime() - begin < seconds * 1e9);
        return micros;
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
