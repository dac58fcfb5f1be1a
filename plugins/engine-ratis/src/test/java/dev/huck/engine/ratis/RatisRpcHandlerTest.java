package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server here accepts every request. A folder with the name of a temporary file makes a write fail. */
class RatisRpcHandlerTest {
    private RaftStorage storage;
    private RatisMetadataFiles files;
    private RatisRpcHandler handler;
    private Path current;
    private boolean hasInstalled;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(folder.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setLogCorruptionPolicy(RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        current = storage.getStorageDir().getCurrentDir().toPath();
        files = RatisMetadataFiles.install(storage, failure -> {});
        files.persist(RaftStorageMetadata.valueOf(7, null));
        RaftServer server = (RaftServer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                    hasInstalled = method.getName().equals("installSnapshot");
                    return hasInstalled
                            ? InstallSnapshotReplyProto.getDefaultInstance()
                            : CompletableFuture.completedFuture(AppendEntriesReplyProto.getDefaultInstance());
                });
        handler = new RatisRpcHandler(server, request -> files);
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    @Test
    void nothingIsAcknowledgedAfterATermCouldNotBeStored() throws IOException {
        AppendEntriesRequestProto append = AppendEntriesRequestProto.getDefaultInstance();
        handler.appendEntries(append).join();
        Files.createDirectory(current.resolve("raft-meta.tmp"));
        assertThrows(IOException.class, () -> files.persist(RaftStorageMetadata.valueOf(8, null)));

        assertThrows(CompletionException.class, handler.appendEntries(append)::join);
        assertThrows(IOException.class, () -> handler.installSnapshot(lastChunk(8, 50)));
    }

    @Test
    void snapshotIsInstalledOnlyAfterItsMembersAreStored() throws IOException {
        Path blocker = Files.createDirectory(current.resolve("raft-meta.conf.copy.tmp"));
        assertThrows(IOException.class, () -> handler.installSnapshot(lastChunk(7, 50)));
        assertFalse(hasInstalled);

        Files.delete(blocker);
        handler.installSnapshot(lastChunk(7, 50));
        assertTrue(hasInstalled);
        assertEquals(50, storedIndex());

        handler.installSnapshot(lastChunk(6, 60));
        handler.installSnapshot(lastChunk(7, 40));
        assertEquals(50, storedIndex(), "neither a deposed leader's members nor older ones are stored");
    }

    private long storedIndex() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(current.resolve("raft-meta.conf.copy")))
                .getIndex();
    }

    private static InstallSnapshotRequestProto lastChunk(long term, long configurationIndex) {
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setDone(true))
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setIndex(configurationIndex)
                        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance()))
                .build();
    }
}
