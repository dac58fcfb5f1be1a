package dev.huck.system.campaign;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Writes the steps and violations of a mix to the file {@code journal}, with the times by which to read the nodes' logs. Thread-safe. */
final class MixJournal {
    private static final int MAX_VIOLATIONS = 20;
    private static final int MAX_VIOLATION_LENGTH = 900;

    private final Path file;
    private final Set<String> violations = new LinkedHashSet<>();
    private String step = "start";

    /** A part of a run. */
    @FunctionalInterface
    interface Step {
        void run() throws Exception;
    }

    MixJournal(Path folder) throws IOException {
        file = Files.createDirectories(folder).resolve("journal");
    }

    /** Runs a step and returns whether it came to its end. A failure of the step is a violation. */
    boolean attempt(String name, Step action) throws InterruptedException {
        synchronized (this) {
            step = name;
        }
        note("begins");
        try {
            action.run();
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | AssertionError e) {
            // Some waits turn an interrupt into another exception.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            violation(e instanceof AssertionError ? e.getMessage() : e.toString());
            note(Arrays.toString(e.getStackTrace()));
            return false;
        }
    }

    synchronized void note(String text) {
        try {
            Files.writeString(
                    file,
                    Instant.now() + " " + step + ": " + text + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void violation(String text) {
        int half = MAX_VIOLATION_LENGTH / 2;
        String brief = text.length() <= MAX_VIOLATION_LENGTH
                ? text
                : text.substring(0, half) + " … " + text.substring(text.length() - half);
        if (violations.add(step + ": " + brief.strip().replace("\n", "\n    "))) {
            note("VIOLATION " + text);
        }
    }

    /** Says that a part of the mix can't run on this machine. */
    void skipped(String what, String reason) {
        System.out.println("SKIPPED " + what + ": " + reason);
        note("SKIPPED " + what + ": " + reason);
    }

    synchronized List<String> violations() {
        List<String> first =
                new ArrayList<>(violations.stream().limit(MAX_VIOLATIONS).toList());
        if (violations.size() > MAX_VIOLATIONS) {
            first.add((violations.size() - MAX_VIOLATIONS) + " more are in " + file);
        }
        return first;
    }
}
