/** Huck's API ({@link dev.huck.raft.api}) and the interfaces for plug-ins ({@link dev.huck.raft.api.spi}). */
@SuppressWarnings("module") // the modules that share internal classes are compiled after this
@org.jspecify.annotations.NullMarked
module dev.huck.raft.api {
    requires static org.jspecify;
    requires org.slf4j;

    exports dev.huck.raft.api;
    exports dev.huck.raft.api.spi;
    exports dev.huck.raft.api.internal to
            dev.huck.bench,
            dev.huck.client,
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

    uses dev.huck.raft.api.spi.BackupStoreProvider;
    uses dev.huck.raft.api.spi.DiscoveryProvider;
    uses dev.huck.raft.api.spi.Engine;
    uses dev.huck.raft.api.spi.LiveSetting;
    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.spi.ServiceProxyFactory;
    uses dev.huck.raft.api.spi.TransportProvider;
}
