package dev.huck.system.crash;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs system programs such as mount and losetup. */
final class SystemProgramRunner {
    private SystemProgramRunner() {}

    /**
     * Runs a program to completion.
     *
     * @param command the program and its arguments
     * @return the program's standard output and standard error
     * @throws IOException if the program is missing or exits with an error
     */
    static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // The program has closed its output. The wait ignores interrupts, so that an interrupt cannot abort the
        // cleanup.
        int code = process.onExit().join().exitValue();
        if (code != 0) {
            throw new IOException(String.join(" ", List.of(command)) + ": " + output.strip());
        }
        return output;
    }
}
