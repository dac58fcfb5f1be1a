package dev.huck.server;

import java.util.ArrayList;
import java.util.List;

/** Collects the errors in the settings, so that all of them are reported at once. */
final class Mistakes {
    private final List<String> found = new ArrayList<>();

    void add(String message) {
        found.add(message);
    }

    /** Runs a validation step, and records its {@code UsageException} instead of propagating it. */
    void in(Runnable step) {
        try {
            step.run();
        } catch (UsageException e) {
            found.add(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Throws the collected errors, if there are any.
     *
     * @throws UsageException with one line for each error
     */
    void report() {
        if (!found.isEmpty()) {
            throw new UsageException(String.join("\n", found));
        }
    }
}
