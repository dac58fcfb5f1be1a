package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ExternalPrograms;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the CPU time for each call of typical scripts, with pipelines of 16, alternating between one Huck node and
 * redis-server. Every further node of a cluster runs each script too.
 */
final class ScriptCpuScenario implements BenchmarkScenario {
    private static final int ROUNDS = 3;

    /** A script, and the goal for its ratio to Redis. */
    private record MeasuredScript(String name, double goal, String source) {}

    private static final List<MeasuredScript> SCRIPTS = List.of(
            new MeasuredScript("rate limiter", 2, LoadOperationMix.RATE_LIMITER_SCRIPT),
            new MeasuredScript(
                    "token bucket",
                    2,
                    """
                    local capacity, rate = tonumber(ARGV[1]), tonumber(ARGV[2])
                    local time = redis.call('TIME')
                    local now = time[1] * 1000 + math.floor(time[2] / 1000)
                    local bucket = redis.call('HMGET', KEYS[1], 'tokens', 'at')
                    local tokens = tonumber(bucket[1]) or capacity
                    tokens = math.min(capacity, tokens + math.max(0, now - (tonumber(bucket[2]) or now)) * rate / 1e5)
                    local allowed = tokens >= 1
                    if allowed then tokens = tokens - 1 end
                    redis.call('HSET', KEYS[1], 'tokens', tokens, 'at', now)
                    redis.call('PEXPIRE', KEYS[1], 60000)
                    return {allowed and 1 or 0, math.floor(tokens)}"""),
            new MeasuredScript("cjson", 3, document("cjson.decode", "cjson.encode")),
            new MeasuredScript("cmsgpack", 3, document("cmsgpack.unpack", "cmsgpack.pack")));

    /** Returns a script that reads a document of 20 values, changes it and stores it again. */
    private static String document(String decode, String encode) {
        return "local decode, encode = " + decode + ", " + encode + "\n"
                + """
                local stored = redis.call('GET', KEYS[1])
                local job = stored and decode(stored) or {
                  name = 'send-email', attempts = 0, priority = 2.5, created = 1700000000000, tags = {'a', 'b', 'c'},
                  data = {to = 'someone@example.com', subject = 'Your order has shipped', items = {17, 4, 230}},
                  options = {delay = 5000, remove = true, backoff = {type = 'exponential', delay = 1000}}}
                job.attempts = job.attempts + 1
                redis.call('SET', KEYS[1], encode(job))
                return job.attempts""";
    }

    @Override
    public String name() {
        return "scripts";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        long calls = (long) context.seconds(500_000);
        try (RedisBaselineServer redis = context.redis();
                BenchmarkedHuckCluster huck = context.cluster(1)) {
            for (MeasuredScript script : SCRIPTS) {
                micros(huck, script, 3 * calls); // Warms up the JIT compiler.
                RepeatedMeasurements ofHuck = new RepeatedMeasurements();
                RepeatedMeasurements ofRedis = new RepeatedMeasurements();
                for (int i = 0; i < ROUNDS; i++) {
                    ofRedis.add(micros(redis, script, calls));
                    ofHuck.add(micros(huck, script, calls));
                }
                findings.accept(ScenarioResult.of(script.name() + ", CPU time for a call", ofHuck.median(), "µs")
                        .withBaseline(ofRedis.median())
                        .atMost(script.goal()));
            }
        }
    }

    private static double micros(ServerUnderTest server, MeasuredScript script, long calls) throws IOException {
        ExternalPrograms.redis("redis-cli", server, null, "flushall");
        String sha = ExternalPrograms.redis("redis-cli", server, null, "script", "load", script.source());
        String arguments = "-q -P 16 -r 10000 -n " + calls + " evalsha " + sha.strip() + " 1 key:__rand_int__ 60 100";
        ResourceMonitor monitor = server.resourceMonitor();
        monitor.begin();
        ExternalPrograms.redis("redis-benchmark", server, null, arguments.split(" "));
        return monitor.end(calls).serverMicros();
    }
}
