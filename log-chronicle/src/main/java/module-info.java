/** A durable log store on Chronicle Queue, found by {@link java.util.ServiceLoader}. Exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.log.chronicle {
    requires dev.huck.raft.api;
    requires static org.jspecify;

    // Chronicle's jars are automatic modules, which can't declare their dependencies, so those are listed here.
    requires chronicle.queue;
    requires chronicle.bytes;
    requires chronicle.core;
    requires chronicle.threads;
    requires chronicle.wire;
    requires org.slf4j;
    requires jdk.unsupported;

    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.log.chronicle.ChronicleLogStoreProvider;
}
