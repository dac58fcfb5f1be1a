package dev.huck.raft.testkit.sim.client;

/** Numbers the operations and the connections of a run, in all its groups. */
final class WorkloadNumbers {
    private long operations;
    private int connections;

    long nextOperation() {
        return ++operations;
    }

    int nextConnection() {
        return ++connections;
    }
}
