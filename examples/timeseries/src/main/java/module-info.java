/** A server that keeps measurements: an example of commands that wait, or change, or are due. */
@org.jspecify.annotations.NullMarked
module dev.huck.example.timeseries {
    requires dev.huck.server;
    requires static org.jspecify;

    provides dev.huck.raft.api.spi.Protocol with
            dev.huck.example.timeseries.LineProtocol;
}
