package dev.huck.server;

import dev.huck.raft.api.internal.LocalPaths;
import java.util.ArrayList;
import java.util.List;

/** Collects the errors in the settings, so that all of them are reported at once. */
final class UsageErrors {
    private final List<String> messages = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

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

    /** Refuses a path that ends with a comment. If that path has data, it is used with a warning instead. */
    void addCommentInPath(SettingValue path, String advice) {
        UsageException error = path.invalid("the comment would be a part of the path: " + advice);
        if (LocalPaths.hasData(path.value())) {
            warnings.add(error.getMessage() + ". This path is used, because it has data");
        } else {
            add(error);
        }
    }

    /** Returns the warnings, which wait here until logging is configured. */
    List<String> warnings() {
        return warnings;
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
