package dev.huck.server;

import java.util.ArrayList;
import java.util.List;

/** Collects the errors in the settings, so that all of them are reported at once. */
final class UsageErrors {
    private final List<String> messages = new ArrayList<>();

    /** Runs a validation step, and records its {@code UsageException} instead of propagating it. */
    void collect(Runnable step) {
        try {
            step.run();
        } catch (UsageException e) {
            add(e);
        }
    }

    void add(UsageException error) {
        messages.add(String.valueOf(error.getMessage()));
    }

    /**
     * Throws the collected errors, if there are any.
     *
     * @throws UsageException with one line for each error
     */
    void throwIfAny() {
        if (!messages.isEmpty()) {
            throw new UsageException(String.join("\n", messages));
        }
    }
}
