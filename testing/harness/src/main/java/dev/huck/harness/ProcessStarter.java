package dev.huck.harness;

import java.io.IOException;

/** Starts processes, either directly or through {@link ChildProcesses}, which kills them when the JVM exits. */
@FunctionalInterface
public interface ProcessStarter {
    ProcessStarter DIRECT = ProcessBuilder::start;

    Process start(ProcessBuilder builder) throws IOException;
}
