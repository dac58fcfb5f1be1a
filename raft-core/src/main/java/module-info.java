/**
 * The Raft engine: a deterministic consensus core, and the threads and I/O around it. It is found by
 * {@link java.util.ServiceLoader} and exports no API to compile against.
 */
@SuppressWarnings("module") // the testkit module, named in the exports, is compiled after this module
@org.jspecify.annotations.NullMarked
module dev.huck.raft.core {
    requires dev.huck.common;
    requires dev.huck.raft.api;
    requires dev.huck.raft.runtime;
    requires jdk.jfr;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.raft.core.consensus to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.consensus.invariant to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.node to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.replica.monitor to
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.replica.wire to
            dev.huck.raft.testkit;

    provides dev.huck.raft.api.Node.Engine with
            dev.huck.raft.core.node.RaftEngine;
}
