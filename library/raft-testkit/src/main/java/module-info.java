/** A deterministic simulator of whole clusters, and the contract suites of the plug-in interfaces. */
@org.jspecify.annotations.NullMarked
module dev.huck.raft.testkit {
    requires transitive dev.huck.raft.api;
    requires dev.huck.btree;
    requires dev.huck.common;
    requires com.fasterxml.jackson.core;
    requires dev.huck.raft.core;
    requires dev.huck.raft.runtime;
    requires jdk.unsupported;
    requires org.objectweb.asm;
    requires transitive org.junit.jupiter.api;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.raft.testkit.cluster;
    exports dev.huck.raft.testkit.log;
    exports dev.huck.raft.testkit.solo;
    exports dev.huck.raft.testkit.storm;
    exports dev.huck.raft.testkit.storm.program;
    exports dev.huck.raft.testkit.table;
    exports dev.huck.raft.testkit.transport;

    opens dev.huck.raft.testkit.log to
            org.junit.platform.commons;
    opens dev.huck.raft.testkit.table to
            org.junit.platform.commons;

    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.spi.TransportProvider;
}
