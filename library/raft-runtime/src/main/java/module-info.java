/**
 * What every engine shares: the server that clients meet, the state machine's thread, groups and backups. It exports no
 * API to compile against.
 */
@SuppressWarnings("module") // the modules named in the exports are compiled after this module
@org.jspecify.annotations.NullMarked
module dev.huck.raft.runtime {
    requires dev.huck.raft.api;
    requires java.management;
    requires jdk.jfr;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.raft.core.backup to
            dev.huck.raft.core;
    exports dev.huck.raft.core.engine to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.engine.clock to
            dev.huck.raft.core;
    exports dev.huck.raft.core.engine.reply to
            dev.huck.raft.core;
    exports dev.huck.raft.core.group to
            dev.huck.raft.core;
    exports dev.huck.raft.core.model.cluster to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.coverage to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.entry to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.model.group to
            dev.huck.raft.core;
    exports dev.huck.raft.core.model.message to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.env to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.jvm to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.logging to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.memory to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.platform.storage to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.runtime to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.raft.core.server.acl to
            dev.huck.raft.core;
    exports dev.huck.raft.core.server.machine to
            dev.huck.raft.core;
    exports dev.huck.raft.core.server.feed to
            dev.huck.raft.core;
    exports dev.huck.raft.core.server.session to
            dev.huck.raft.core;
    exports dev.huck.raft.core.server.program to
            dev.huck.raft.core;

    // The testkit's exhaustive search reads the fields of the consensus state by reflection.
    opens dev.huck.raft.core.model.cluster to
            dev.huck.raft.testkit;
    opens dev.huck.raft.core.model.entry to
            dev.huck.raft.testkit;
    opens dev.huck.raft.core.model.message to
            dev.huck.raft.testkit;

    uses dev.huck.raft.api.spi.DiscoveryProvider;
    uses dev.huck.raft.api.spi.LiveSetting;
    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.spi.TransportProvider;

    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.raft.core.platform.memory.MemoryLogStoreProvider;
    provides dev.huck.raft.api.spi.BackupStoreProvider with
            dev.huck.raft.core.backup.FolderStore;
}
