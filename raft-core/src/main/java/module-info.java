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

    exports dev.huck.raft.core.check to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.cluster to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.consensus to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.contract to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.entry to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.env to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.host to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.memory to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.message to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.node to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.storage to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.watch to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.wire to
            dev.huck.raft.testkit;

    // The testkit's exhaustive search reads the fields of the consensus state by reflection.
    opens dev.huck.raft.core.cluster to
            dev.huck.raft.testkit;
    opens dev.huck.raft.core.consensus to
            dev.huck.raft.testkit;
    opens dev.huck.raft.core.message to
            dev.huck.raft.testkit;

    uses dev.huck.raft.api.spi.DiscoveryProvider;
    uses dev.huck.raft.api.spi.LiveSetting;
    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.spi.TransportProvider;

    provides dev.huck.raft.api.spi.Engine with
            dev.huck.raft.core.node.RaftEngine;
    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.raft.core.memory.MemoryLogStoreProvider;
}
