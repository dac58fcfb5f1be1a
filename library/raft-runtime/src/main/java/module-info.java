/**
 * What every engine shares: the server that clients meet, the state machine's thread, groups and backups. It exports no
 * API to compile against.
 */
@SuppressWarnings("module") // the modules named in the exports are compiled after this module
@org.jspecify.annotations.NullMarked
module dev.huck.raft.runtime {
    requires dev.huck.btree;
    requires dev.huck.common;
    requires dev.huck.raft.api;
    requires java.management;
    requires jdk.jfr;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.runtime.backup to
            dev.huck.raft.core;
    exports dev.huck.runtime.blocking.state to
            dev.huck.raft.core;
    exports dev.huck.runtime.clock to
            dev.huck.raft.core;
    exports dev.huck.runtime.cluster to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.coverage to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.disk to
            dev.huck.raft.core;
    exports dev.huck.runtime.engine to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.entry to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.env to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.group to
            dev.huck.raft.core;
    exports dev.huck.runtime.group.directory to
            dev.huck.raft.core;
    exports dev.huck.runtime.logging to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.machine to
            dev.huck.raft.core;
    exports dev.huck.runtime.memory to
            dev.huck.raft.core;
    exports dev.huck.runtime.memorylog to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.message to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.metrics to
            dev.huck.raft.core;
    exports dev.huck.runtime.node to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.process to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.program to
            dev.huck.raft.core;
    exports dev.huck.runtime.session to
            dev.huck.raft.core;
    exports dev.huck.runtime.snapshot to
            dev.huck.raft.testkit;
    exports dev.huck.runtime.snapshot.file to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.storage to
            dev.huck.raft.core,
            dev.huck.raft.testkit;
    exports dev.huck.runtime.user to
            dev.huck.raft.core;

    uses dev.huck.raft.api.spi.DiscoveryProvider;
    uses dev.huck.raft.api.spi.LiveSetting;
    uses dev.huck.raft.api.spi.LogStoreProvider;
    uses dev.huck.raft.api.spi.TransportProvider;

    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.runtime.memorylog.MemoryLogStoreProvider;
    provides dev.huck.raft.api.spi.BackupStoreProvider with
            dev.huck.runtime.backup.FolderStore;
}
