package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.Server;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.Question;
import dev.huck.bench.load.Watch;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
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
final class Encryption implements Scenario {
    private static final int ROUNDS = 5;
    private static final int VISITS = 200;

    @Override
    public String name() {
        return "tls";
    }

    /** The measurements of one of the two clusters. */
    private static final class Costs {
        private final HuckCluster cluster;
        private final Rounds alone = new Rounds();
        private final Rounds piped = new Rounds();
        private final Rounds rate = new Rounds();
        private final Rounds visit = new Rounds();

        private Costs(HuckCluster cluster) {
            this.cluster = cluster;
        }

        private void add(Stage stage) throws IOException {
            alone.add(Sets.BASE
                    .through(50, 1)
                    .run(cluster, stage.seconds(10))
                    .usage()
                    .serverMicros());
            LoadResult result = Sets.BASE.run(cluster, stage.seconds(10));
            piped.add(result.usage().serverMicros());
            rate.add(result.perSecond());
            visit.add(visits(cluster));
        }

        /** Returns the CPU time of all nodes for a client that connects, sends one command and disconnects. */
        private static double visits(Server server) throws IOException {
            String address = server.address();
            Watch watch = server.watch();
            watch.begin();
            for (int i = 0; i < VISITS; i++) {
                Question.ask(address, "PING");
            }
            return watch.end(VISITS).serverMicros();
        }
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Path certificate = stage.folder().resolve("node.crt");
        Path key = stage.folder().resolve("node.key");
        makeCertificate(certificate, key);
        try (HuckCluster plain = stage.cluster(3);
                HuckCluster secure = stage.cluster(
                        3, "--tls-cert", "" + certificate, "--tls-key", "" + key, "--tls-ca", "" + certificate)) {
            Costs without = new Costs(plain);
            Costs with = new Costs(secure);
            for (Costs each : List.of(without, with)) {
                Sets.BASE.settle(each.cluster, stage.seconds(30));
            }
            for (int i = 0; i < ROUNDS; i++) {
                without.add(stage);
                with.add(stage);
            }
            findings.accept(compare("CPU time per SET with TLS, pipeline 1", with.alone, without.alone, "µs"));
            findings.accept(compare("CPU time per SET with TLS, pipeline 16", with.piped, without.piped, "µs"));
            findings.accept(compare("throughput with TLS, pipeline 16", with.rate, without.rate, "SET/s"));
            findings.accept(compare("CPU time per new connection with TLS", with.visit, without.visit, "µs"));
        }
    }

    private static Finding compare(String what, Rounds with, Rounds without, String unit) {
        return Finding.of(what, with.median(), unit).beside(without.median());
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
                throw new Skipped("openssl can't make a certificate");
            }
        } catch (IOException e) {
            throw new Skipped("there is no openssl on the PATH to make a certificate");
        }
    }
}
