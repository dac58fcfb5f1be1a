package dev.huck.bench.scenarios.support;

/**
 * How thoroughly clusters are compared.
 *
 * @param rounds how often new clusters are started
 * @param warmUp the seconds of load on a new cluster before it is measured
 * @param seconds the measured time of each load on each cluster in a round
 * @param manyKeys the number of keys in the scenario {@code keys}
 * @param isBrief whether to leave out the measurements that the scenarios call optional
 */
public record MeasurementPlan(int rounds, double warmUp, double seconds, long manyKeys, boolean isBrief) {
    public static final MeasurementPlan STANDARD = new MeasurementPlan(3, 30, 8, 10_000_000, false);
    public static final MeasurementPlan QUICK = new MeasurementPlan(1, 6, 3, 1_000_000, false);
}
