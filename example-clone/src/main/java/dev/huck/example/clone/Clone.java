package dev.huck.example.clone;

import dev.huck.server.HuckServer;

/** The main class of {@code bin/clone}, which runs a node of the Redis clone. */
public final class Clone {
    private Clone() {}

    /**
     * Runs a node until the process is stopped.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        HuckServer.of("clone", () -> new CloneMachine(Runtime.getRuntime().maxMemory()))
                .description("A Redis that survives the loss of a minority of its machines.")
                .directory("data")
                .run(arguments);
    }
}
