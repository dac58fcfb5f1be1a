package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.RespCommandProtocol;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures the CPU time for each call of typical scripts, with pipelines of 16, alternating between one Huck node and
 * redis-server. Every further node of a cluster runs each script too.
 */
final class ScriptCpuScenario implements ComparingScenario {
    private static final SetCommandLoad CLIENTS = SetCommandLoad.BASE.withKeys(10_000);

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
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        try (RedisBaselineServer redis = turns.start(context::redis);
                BenchmarkedHuckCluster huck = turns.start(() -> context.pausableCluster(1))) {
            for (MeasuredScript script : SCRIPTS) {
                BenchmarkSubject onRedis = calls(turns, redis, script);
                BenchmarkSubject onHuck = calls(turns, huck, script);
                turns.warmUp(List.of(onHuck), context.plan().warmUp() / 2);
                results.compare(turns, new Subject(script.name(), "Redis").cpuAtMost(script.goal()), onHuck, onRedis);
            }
        }
    }

    /** Empties a server, loads a script into it, and returns the load that calls the script. */
    private static <T extends ServerUnderTest & PausableServers> BenchmarkSubject calls(
            AlternatingRunner turns, T server, MeasuredScript script) throws IOException {
        turns.switchTo(server);
        String address = server.address();
        OneShotClient.call(address, "FLUSHALL");
        String sha =
                OneShotClient.call(address, "SCRIPT", "LOAD", script.source()).get(0);
        SplittableRandom random = new SplittableRandom();
        LoadProtocol calls = RespCommandProtocol.of(
                () -> random.nextLong(CLIENTS.keys()),
                "EVALSHA",
                sha,
                "1",
                "key:" + RespCommandProtocol.NUMBER,
                "60",
                "100");
        return new BenchmarkSubject(server, seconds -> LoadGenerator.run(
                        CLIENTS.spec(List.of(address), seconds), calls, server.resourceMonitor())
                .slice());
    }
}
