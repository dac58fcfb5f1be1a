package dev.huck.bench.scenarios.stage;

import java.io.IOException;

/** Thrown when this host lacks the resources or programs that a scenario needs. */
public final class Skipped extends IOException {
    private static final long serialVersionUID = 1;

    public Skipped(String reason) {
        super(reason);
    }
}
