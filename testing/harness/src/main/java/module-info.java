/** Starts, awaits and stops processes, for tests and benchmarks. */
@org.jspecify.annotations.NullMarked
module dev.huck.harness {
    requires transitive dev.huck.raft.api;
    requires static org.jspecify;

    // Only tests need the testkit and JUnit; the benchmarks run without these two modules.
    requires static dev.huck.raft.testkit;
    requires static org.junit.jupiter.api;

    exports dev.huck.harness;
}
