/** A durable log store in plain Java, found by {@link java.util.ServiceLoader}. Exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.log.segment {
    requires dev.huck.raft.api;
    requires static org.jspecify;
    requires org.slf4j;

    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.log.segment.SegmentLogStoreProvider;
}
