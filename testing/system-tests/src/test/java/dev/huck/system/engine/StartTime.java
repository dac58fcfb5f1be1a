package dev.huck.system.engine;

import dev.huck.raft.testkit.cluster.TestCluster;

/**
 * Prints how long a test cluster of three takes to start: the first one in a JVM, and the next. No test, as the time depends on
 * the machine; {@code docs/internals/testing.md} has the command.
 */
final class StartTime {
    private StartTime() {}

    public static void main(String[] arguments) {
        for (String which : new String[] {"first", "second"}) {
            long began = System.nanoTime();
            try (TestCluster cluster = TestCluster.of(3, Tickets::machine)) {
                cluster.start();
                System.out.println("the " + which + " cluster took " + (System.nanoTime() - began) / 1_000_000 + " ms");
            }
        }
    }
}
