/** Benchmarks of Huck and its parts. */
@org.jspecify.annotations.NullMarked
module dev.huck.bench {
    requires dev.huck.common;
    requires dev.huck.harness;
    requires dev.huck.raft.api;
    requires static org.jspecify;
    requires HdrHistogram;
    requires com.google.gson;
    requires info.picocli;
    requires java.desktop;
    requires java.management;
    requires xchart;

    uses dev.huck.raft.api.spi.LogStoreProvider;

    opens dev.huck.bench to
            info.picocli;
    opens dev.huck.bench.baseline to
            com.google.gson;
    opens dev.huck.bench.cluster to
            info.picocli;
    opens dev.huck.bench.compare to
            com.google.gson;
    opens dev.huck.bench.etcd to
            info.picocli;
    opens dev.huck.bench.report to
            com.google.gson,
            info.picocli;
    opens dev.huck.bench.scenarios to
            info.picocli;
    opens dev.huck.bench.streams to
            info.picocli;
    opens dev.huck.bench.load to
            com.google.gson,
            info.picocli;
    opens dev.huck.bench.load.protocol to
            com.google.gson,
            info.picocli;
}
