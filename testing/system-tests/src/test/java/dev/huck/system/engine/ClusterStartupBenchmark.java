package dev.huck.system.engine;

import dev.huck.raft.testkit.cluster.TestCluster;

/**
 * Prints how long the first and the second three-node test cluster in a JVM take to start. This is not a test, because
 * the time depends on the machine.
 */
final class ClusterStartupBenchmark {
    private ClusterStartupBenchmark() {}

    public static void main(String[] arguments) {
        for (String which : new String[] {"first", "second"}) {
            long began = System.nanoTime();
            try (TestCluster cluster = TestCluster.of(3, TicketCounterMachine::machine)) {
                cluster.start();
                System.out.println("the " + which + " cluster took " + (System.nanoTime() - began) / 1_000_000 + " ms");
            }
        }
    }
}
