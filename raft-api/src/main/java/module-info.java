/** Huck's API ({@link dev.huck.raft.api}) and the interfaces for plug-ins ({@link dev.huck.raft.api.spi}). */
@SuppressWarnings("module") // the modules that share internal classes are compiled after this
@org.jspecify.annotations.NullMarked
module dev.huck.raft.api {
    requires static org.jspecify;
    requires org.slf4j;

    exports dev.huck.raft.api;
    exports dev.huck.raft.api.admin;
    exports dev.huck.raft.api.command;
    exports dev.huck.raft.api.redis;
    exports dev.huck.raft.api.spi;
    exports dev.huck.raft.api.internal to
            dev.huck.client,
            dev.huck.common,
            dev.huck.example.clone,
            dev.huck.json,
            dev.huck.log.chronicle,
            dev.huck.log.segment,
            dev.huck.raft.runtime,
            dev.huck.raft.testkit,
            dev.huck.server,
            dev.huck.service.http;

    uses dev.huck.raft.api.spi.BackupStoreProvider;
    uses dev.huck.raft.api.spi.DiscoveryProvider;
    uses dev.huck.raft.api.Node.Engine;
    uses dev.huck.raft.api.spi.LiveSetting;
    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.Client.ProxyFactory;
    uses dev.huck.raft.api.spi.TableStoreProvider;
    uses dev.huck.raft.api.spi.TransportProvider;
    uses dev.huck.raft.api.spi.TransportSecurity.Factory;
}
