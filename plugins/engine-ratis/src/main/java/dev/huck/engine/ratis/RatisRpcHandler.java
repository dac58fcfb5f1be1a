package dev.huck.engine.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Stands between Ratis's transport and its server, so that a replica confirms nothing that depends on a term or members it has not stored. */
record RatisRpcHandler(RaftServer server, Replicas replicas) {

    interface Replicas {
        /** Returns the files of the replica that a request is for; null until that replica has opened its storage. */
        @Nullable
        RatisMetadataFiles filesOf(RaftRpcRequestProto request) throws IOException;
    }

    /** Returns a server that differs from the given one only in the three requests of Raft. */
    static RaftServer wrap(RaftServer server) {
        RatisRpcHandler handler = new RatisRpcHandler(
                server, request -> adapterOf(server, request).metadataFiles());
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                    try {
                        return switch (method.getName()) {
                            case "requestVote" ->
                                RequestVoteHandler.requestVote(server, (RequestVoteRequestProto) arguments[0]);
                            case "appendEntriesAsync" ->
                                handler.appendEntries((AppendEntriesRequestProto) arguments[0]);
                            case "installSnapshot" ->
                                handler.installSnapshot((InstallSnapshotRequestProto) arguments[0]);
                            default -> method.invoke(server, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    /** Ratis fails only the request that brought a term which it can't store, and takes that term for stored afterwards. */
    CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request) throws IOException {
        RatisMetadataFiles files = replicas.filesOf(request.getServerRequest());
        return server.appendEntriesAsync(request)
                .thenCompose(reply -> hasLostTerm(files)
                        ? CompletableFuture.failedFuture(termNotStored())
                        : CompletableFuture.completedFuture(reply));
    }

    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        RatisMetadataFiles files = replicas.filesOf(request.getServerRequest());
        if (files != null
                && request.getSnapshotChunk().getDone()
                && request.getLeaderTerm() >= files.getMetadata().getTerm()) {
            files.copyIfNewer(request.getLastRaftConfigurationLogEntryProto());
        }
        InstallSnapshotReplyProto reply = server.installSnapshot(request);
        if (hasLostTerm(files)) {
            throw termNotStored();
        }
        return reply;
    }

    private static RatisStateMachineAdapter adapterOf(RaftServer server, RaftRpcRequestProto request)
            throws IOException {
        return (RatisStateMachineAdapter) server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()))
                .getStateMachine();
    }

    private static boolean hasLostTerm(@Nullable RatisMetadataFiles files) {
        return files != null && files.hasFailed();
    }

    private static IOException termNotStored() {
        return new IOException("this node could not store its term, and is stopping");
    }
}
