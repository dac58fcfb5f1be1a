package dev.huck.bench.http;

import com.google.gson.Gson;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.compare.PairedSlices;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.load.protocol.HttpRequestProtocol;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.RespCommandProtocol;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Implements {@code huck-bench http}. */
@CommandLine.Command(
        name = "huck-bench http",
        description =
                "Calls one node's typed service by HTTP, by RESP without pipelining, and through a controller of Spring MVC.",
        showDefaultValues = true,
        mixinStandardHelpOptions = true)
public final class HttpCommand implements Callable<Integer> {
    private enum Call {
        SMALL_WRITE(true, Orders.SMALL_LINES),
        SMALL_READ(false, Orders.SMALL_LINES),
        LARGE_WRITE(true, Orders.LARGE_LINES),
        LARGE_READ(false, Orders.LARGE_LINES);

        private final boolean isWrite;
        private final int lines;

        Call(boolean isWrite, int lines) {
            this.isWrite = isWrite;
            this.lines = lines;
        }
    }

    /** The slices of the HTTP API, paired with those of each baseline. */
    private record Comparison(PairedSlices resp, PairedSlices spring) {}

    @Option(names = "--calls", split = ",", description = "some of ${COMPLETION-CANDIDATES}")
    private Set<Call> calls = EnumSet.allOf(Call.class);

    @Option(names = "--connections", description = "the connections, each with one call at a time")
    private int connections = 64;

    @Option(names = "--rounds", description = "the starts of the application")
    private int rounds = 3;

    @Option(names = "--warmup", description = "the seconds of each call by each way, before measuring")
    private double warmup = 5;

    @Option(names = "--seconds", description = "the measured seconds of each call by each way, in each round")
    private double seconds = 2;

    @Option(names = "--jvm", split = " ", description = "the application's JVM flags")
    private List<String> jvmFlags = List.of("-Xmx1g", "-XX:+UseG1GC");

    HttpCommand() {}

    /** Runs the benchmark. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new HttpCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<Call, Comparison> results = new EnumMap<>(Call.class);
        for (int round = 0; round < rounds; round++) {
            try (OrdersProcess application = new OrdersProcess(jvmFlags)) {
                application.awaitReady();
                measure(application, results);
            }
        }
        System.out.println(
                "| call | HTTP | RESP | Spring MVC | HTTP / RESP | HTTP / Spring MVC |\n|---|---|---|---|---|---|");
        results.forEach((call, result) -> {
            MedianRatio toResp = result.resp.ratio(LoadSlice::rate);
            MedianRatio toSpring = result.spring.ratio(LoadSlice::rate);
            System.out.printf(
                    "| %s | %s | %s | %s | %s | %s |%n",
                    call.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    format(result.resp.subject()),
                    format(result.resp.baseline()),
                    format(result.spring.baseline()),
                    toResp,
                    toSpring);
        });
        return 0;
    }

    private static String format(LoadSlice slice) {
        return String.format(Locale.ROOT, "%,.0f/s, %.0f µs of CPU", slice.rate(), slice.cpuMicros());
    }

    private void measure(OrdersProcess application, Map<Call, Comparison> results) throws IOException {
        Map<Call, List<BenchmarkSubject>> subjects = new EnumMap<>(Call.class);
        List<BenchmarkSubject> all = new ArrayList<>();
        for (Call call : calls) {
            List<BenchmarkSubject> ways = ways(application, call);
            subjects.put(call, ways);
            all.addAll(ways);
        }
        AlternatingRunner runner = new AlternatingRunner();
        runner.warmUp(all, warmup);
        for (Map.Entry<Call, List<BenchmarkSubject>> each : subjects.entrySet()) {
            List<List<LoadSlice>> slices = runner.measure(each.getValue(), seconds);
            Comparison result = results.computeIfAbsent(
                    each.getKey(), call -> new Comparison(new PairedSlices(), new PairedSlices()));
            result.resp.add(slices.get(0), slices.get(1));
            result.spring.add(slices.get(0), slices.get(2));
        }
    }

    /** Returns the loads by HTTP, by RESP and through Spring MVC. */
    private List<BenchmarkSubject> ways(OrdersProcess application, Call call) {
        SplittableRandom random = new SplittableRandom();
        LongSupplier keys = () -> random.nextLong(Orders.KEYS);
        String key = call.lines + "-" + RespCommandProtocol.NUMBER;
        String order = new Gson().toJson(Orders.Order.withLines(call.lines));
        LoadProtocol http = call.isWrite
                ? HttpRequestProtocol.post(keys, "/call/put", "{\"key\":\"" + key + "\",\"order\":" + order + "}")
                : HttpRequestProtocol.get(keys, "/call/find?key=" + key);
        LoadProtocol resp = call.isWrite
                ? RespCommandProtocol.of(keys, "PUT", key, order)
                : RespCommandProtocol.of(keys, "FIND", key);
        return List.of(
                subject(application, application.nodeAddress(), http),
                subject(application, application.nodeAddress(), resp),
                subject(application, application.tomcatAddress(), http));
    }

    private BenchmarkSubject subject(OrdersProcess application, String address, LoadProtocol protocol) {
        return new BenchmarkSubject(application, sliceSeconds -> {
            // The protocol replaces the command, the size and the keys.
            LoadSpec load = new LoadSpec(
                    List.of(address),
                    connections,
                    1,
                    LoadOperationMix.SET,
                    0,
                    1,
                    false,
                    AlternatingRunner.LEAD_IN_SECONDS,
                    sliceSeconds,
                    0,
                    null);
            return LoadGenerator.run(load, protocol, new ResourceMonitor(List.of(application.pid()), List.of()))
                    .slice();
        });
    }
}
