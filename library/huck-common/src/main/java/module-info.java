/** Code that several of Huck's modules share. It exports no API to compile against. */
@SuppressWarnings("module") // the modules named in the exports are compiled after this module
@org.jspecify.annotations.NullMarked
module dev.huck.common {
    requires dev.huck.raft.api;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.common to
            dev.huck.bench,
            dev.huck.client,
            dev.huck.clone.page,
            dev.huck.coordination,
            dev.huck.discovery.mdns,
            dev.huck.example.clone,
            dev.huck.json,
            dev.huck.raft.core,
            dev.huck.raft.runtime,
            dev.huck.raft.testkit,
            dev.huck.server,
            dev.huck.service.http,
            dev.huck.transport.redcon;

    provides dev.huck.raft.api.spi.TransportSecurity.Factory with
            dev.huck.common.JdkTransportSecurity.Provider;
}
