package dev.huck.server;

import java.util.ArrayList;
import java.util.List;

/** Collects what is wrong with the settings, so that all of it is reported at once. */
final class Mistakes {
    private final List<String> found = new ArrayList<>();

    void add(String message) {
        found.add(message);
    }

    /** Runs a step, and goes on after it if it finds a mistake. */
    void in(Runnable step) {
        try {
            step.run();
        } catch (UsageException e) {
            found.add(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Ends the search.
     *
     * @throws UsageException with a line for each mistake, if there was any
     */
    void report() {
        if (!found.isEmpty()) {
            throw new UsageException(String.join("\n", found));
        }
    }
}
