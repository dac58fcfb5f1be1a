package dev.huck.bench.scenarios.support;

import java.io.IOException;

/** Thrown when this host lacks the resources or programs that a scenario needs. */
public final class ScenarioSkippedException extends IOException {
    private static final long serialVersionUID = 1;

    public ScenarioSkippedException(String reason) {
        super(reason);
    }
}
