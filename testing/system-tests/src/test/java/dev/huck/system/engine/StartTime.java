package dev.huck.system.engine;

import dev.huck.raft.testkit.cluster.TestCluster;

/**
 * Prints how long the first and the second three-node test cluster in a JVM take to start. This is not a test, because
 * the time depends on the machine.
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
