package dev.huck.engine.ratis;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** The system's clock, plus a shift that a test sets. */
final class ShiftedClock implements InstantSource {
    volatile Duration shift = Duration.ZERO;

    @Override
    public Instant instant() {
        return Instant.now().plus(shift);
    }
}
