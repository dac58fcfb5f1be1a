package dev.huck.bench.report;

/**
 * Huck compared with redis-server, both measured in the same round.
 *
 * @param perSecond Huck's throughput relative to redis-server's: more is better
 * @param serverMicros CPU time of all of Huck's nodes relative to redis-server's: less is better
 */
public record RatioToRedis(double perSecond, double serverMicros) {
    static RatioToRedis of(PerformanceMetrics huck, PerformanceMetrics redis) {
        return new RatioToRedis(huck.perSecond() / redis.perSecond(), huck.serverMicros() / redis.serverMicros());
    }
}
