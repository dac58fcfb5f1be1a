/**
 * An example server that stores measurements. It shows blocking commands, commands that are rewritten before
 * replication, and expiry.
 */
@org.jspecify.annotations.NullMarked
module dev.huck.example.timeseries {
    requires dev.huck.server;
    requires static org.jspecify;

    provides dev.huck.raft.api.spi.Protocol with
            dev.huck.example.timeseries.LineProtocol;
}
