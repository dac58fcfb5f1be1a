package dev.huck.bench.scenarios.support;

/**
 * How thoroughly the scenarios of the performance report measure.
 *
 * @param warmUp the seconds of load on a new cluster before it is measured
 * @param seconds the duration of a load in one round
 * @param manyKeys the number of keys in the scenario {@code keys}
 * @param isBrief whether to leave out the measurements that the scenarios call optional
 */
public record MeasurementPlan(int rounds, double warmUp, double seconds, long manyKeys, boolean isBrief) {
    public static final MeasurementPlan STANDARD = new MeasurementPlan(5, 30, 1.5, 10_000_000, false);
    static final MeasurementPlan QUICK = new MeasurementPlan(5, 6, 0.3, 1_000_000, false);
}
