package dev.huck.harness;

import java.io.IOException;

/** Starts processes: directly, or through {@link ChildProcesses}, which ends them when the program exits. */
@FunctionalInterface
public interface Starter {
    Starter DIRECT = ProcessBuilder::start;

    Process start(ProcessBuilder builder) throws IOException;
}
