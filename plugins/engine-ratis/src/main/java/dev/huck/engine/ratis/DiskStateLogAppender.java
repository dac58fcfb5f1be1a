package dev.huck.engine.ratis;

import java.util.stream.StreamSupport;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Replicates to one follower if the state is on disk. Ratis's own appender sends the latest snapshot, which is usually
 * a marker. This appender asks for a snapshot with data, and sends only heartbeats until that snapshot exists.
 */
final class DiskStateLogAppender extends RatisLogAppender {
    DiskStateLogAppender(Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        FollowerInfo follower = getFollower();
        // Otherwise each attempt to join begins with a snapshot, even if the log has all that the follower lacks. In
        // other groups a join must begin with the latest snapshot, if any: see ReplicaMembershipChanger.
        if (ReplicaIdentityFile.isDefaultGroup(getServer().getMemberId().getGroupId())
                || getServer().getStateMachine().getLatestSnapshot() == null) {
            follower.setAttemptedToInstallSnapshot();
        }
        boolean needsSnapshot = mustBeginWithSnapshot() || shouldInstallSnapshot(true);
        if (responds() && !needsSnapshot) {
            snapshots().onReplicating(follower, getRaftLog().getLastCommittedIndex());
        }
        return awaitSnapshot(needsSnapshot);
    }

    /**
     * Ratis's timer keeps each request until its timeout expires, even after the reply. So the requests share a few
     * buffers, or else the heap would have to hold all that is sent within that time.
     */
    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        Iterable<InstallSnapshotRequestProto> requests = super.newInstallSnapshotRequests(requestId, snapshot);
        // A buffer is reused only after its request was answered. One more request is read while the others are open.
        byte[][] buffers = new byte[RatisSettings.OUTSTANDING_CHUNKS + 2][RatisSettings.CHUNK_BYTES];
        return () -> StreamSupport.stream(requests.spliterator(), false)
                .map(request ->
                        moveInto(buffers[request.getSnapshotChunk().getRequestIndex() % buffers.length], request))
                .iterator();
    }

    private static InstallSnapshotRequestProto moveInto(byte[] buffer, InstallSnapshotRequestProto request) {
        FileChunkProto chunk = request.getSnapshotChunk().getFileChunks(0);
        chunk.getData().copyTo(buffer, 0);
        ByteString data =
                UnsafeByteOperations.unsafeWrap(buffer, 0, chunk.getData().size());
        return request.toBuilder()
                .setSnapshotChunk(request.getSnapshotChunk().toBuilder()
                        .setFileChunks(0, chunk.toBuilder().setData(data)))
                .build();
    }
}
