package dev.huck.bench.load;

import com.google.gson.GsonBuilder;
import dev.huck.bench.load.protocol.LoadOperationMix;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code huck-bench load}, which puts a load on a running server and reports throughput and latency. */
@Command(
        name = "load",
        description = {
            "Puts a load on any server that speaks RESP, or on etcd, and reports throughput and latency.",
            "",
            "Without --rate, each connection sends a full pipeline, and the next one when all replies have arrived. With --rate,"
                    + " operations start at that rate whatever happens to earlier ones, and latencies are measured from the scheduled"
                    + " start; they are accurate to a fifth of a millisecond."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class GenerateLoadCommand implements Callable<Integer> {
    @Option(
            names = "--target",
            paramLabel = "HOST:PORT",
            split = ",",
            required = true,
            description = "the server, or tls://HOST:PORT; with several, connections use them in turn")
    private List<String> targets = List.of();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "number of connections (default: ${DEFAULT-VALUE})")
    private int connections = 50;

    @Option(
            names = "--pipeline",
            paramLabel = "N",
            description = "maximum pending operations per connection (default: ${DEFAULT-VALUE})")
    private int pipeline = 16;

    @Option(
            names = "--command",
            paramLabel = "NAME",
            description = {
                "set, get or mixed, which alternates between both (default: set);",
                "set_waitaof, which ends each pipeline with WAITAOF 1 1 0; hset, zadd or xadd into one collection;"
                        + " rate_limiter, a script;",
                "key_put or http_put for the coordination service, etcd_put for etcd. With these, --pipeline is the number"
                        + " of clients that share a connection."
            })
    private LoadOperationMix command = LoadOperationMix.SET;

    @Option(names = "--size", paramLabel = "BYTES", description = "size of a value (default: ${DEFAULT-VALUE})")
    private int size = 100;

    @Option(names = "--keys", paramLabel = "N", description = "number of different keys (default: ${DEFAULT-VALUE})")
    private long keys = 100_000;

    @Option(names = "--no-fill", description = "do not set each key once before get and mixed")
    private boolean noFill;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "duration of the measurement (default: ${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(names = "--warmup", paramLabel = "S", description = "warm-up before that (default: ${DEFAULT-VALUE})")
    private double warmup = 3;

    @Option(names = "--rate", paramLabel = "N", description = "operations to start per second")
    private double rate;

    @Option(
            names = "--consistency",
            paramLabel = "low|medium|high",
            description = "read consistency, if the target is Huck (default: the node's own setting)")
    private @Nullable String consistency;

    @Option(
            names = "--pid",
            paramLabel = "PID",
            split = ",",
            description = "process ids of the server, to report its CPU time and memory; Linux only")
    private List<Long> pids = List.of();

    @Option(
            names = "--gc-log",
            paramLabel = "FILE",
            split = ",",
            description = "logs that the server's JVMs write with -Xlog:gc:FILE, to report their pauses")
    private List<Path> gcLogs = List.of();

    @Option(names = "--json", description = "also print a JSON object")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        boolean fill = (command == LoadOperationMix.GET || command == LoadOperationMix.MIXED) && !noFill;
        LoadSpec load = new LoadSpec(
                targets, connections, pipeline, command, size, keys, fill, warmup, seconds, rate, consistency);
        LoadResult result = LoadGenerator.run(load, new ResourceMonitor(pids, gcLogs));
        System.out.println(result.line());
        if (json) {
            System.out.println(new GsonBuilder().setPrettyPrinting().create().toJson(result));
        }
        return 0;
    }
}
