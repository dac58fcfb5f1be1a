/**
 * The Raft engine: a deterministic consensus core, and the threads and I/O around it. It is found by
 * {@link java.util.ServiceLoader} and exports no API to compile against.
 */
@SuppressWarnings("module") // the testkit module, named in the exports, is compiled after this module
@org.jspecify.annotations.NullMarked
module dev.huck.raft.core {
    requires dev.huck.raft.api;
    requires java.management;
    requires jdk.jfr;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.raft.core.consensus.invariant to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.cluster to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.consensus to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.engine to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.coverage to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.entry to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.env to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.jvm to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.logging to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.memory to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.message to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.node to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.storage to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.replica.monitor to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.replica.wire to
            dev.huck.raft.testkit;

    // The testkit's exhaustive search reads the fields of the consensus state by reflection.
    opens dev.huck.raft.core.model.cluster to
            dev.huck.raft.testkit;
    opens dev.huck.raft.core.consensus to
            dev.huck.raft.testkit;
    opens dev.huck.raft.core.model.message to
            dev.huck.raft.testkit;

    uses dev.huck.raft.api.spi.DiscoveryProvider;
    uses dev.huck.raft.api.spi.LiveSetting;
    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.spi.TransportProvider;

    provides dev.huck.raft.api.spi.Engine with
            dev.huck.raft.core.node.RaftEngine;
    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.raft.core.platform.memory.MemoryLogStoreProvider;
}
