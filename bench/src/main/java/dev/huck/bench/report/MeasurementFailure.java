package dev.huck.bench.report;

/** A benchmark case that could not be measured in one round, with the reason. */
public record MeasurementFailure(String cell, String reason) {
    @Override
    public String toString() {
        return cell + ": " + reason;
    }
}
