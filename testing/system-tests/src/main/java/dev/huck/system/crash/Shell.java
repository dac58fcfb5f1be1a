package dev.huck.system.crash;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Programs of the system. */
final class Shell {
    private Shell() {}

    /**
     * Runs a program.
     *
     * @param command the program and its arguments
     * @return what it printed
     * @throws IOException when it is not there or fails
     */
    static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // It has closed its output; an interrupt must not keep what is undone from being undone.
        int code = process.onExit().join().exitValue();
        if (code != 0) {
            throw new IOException(String.join(" ", List.of(command)) + ": " + output.strip());
        }
        return output;
    }
}
