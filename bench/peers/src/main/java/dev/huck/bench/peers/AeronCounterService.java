package dev.huck.bench.peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The {@link ReplicatedCounter} as a service of Aeron Cluster. It answers each command with the new value. */
final class AeronCounterService implements ClusteredService {
    private final int memberId;
    private final ReplicatedCounter sum;
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Long.BYTES]);
    private IdleStrategy idle = NoOpIdleStrategy.INSTANCE;
    private volatile boolean isLeader;

    AeronCounterService(int memberId, ReplicatedCounter sum) {
        this.memberId = memberId;
        this.sum = sum;
    }

    boolean isLeader() {
        return isLeader;
    }

    @Override
    public void onStart(Cluster cluster, @Nullable Image snapshot) {
        idle = cluster.idleStrategy();
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        reply.putLong(0, sum.add(buffer.getLong(offset, ByteOrder.BIG_ENDIAN)));
        long result = session.offer(reply, 0, Long.BYTES); // On a follower, this sends nothing.
        while (result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION) {
            idle.idle();
            result = session.offer(reply, 0, Long.BYTES);
        }
    }

    /** A leader has its role while the election still runs, but accepts clients only after it has logged this event. */
    @Override
    public void onNewLeadershipTermEvent(
            long termId,
            long position,
            long timestamp,
            long termPosition,
            int leaderId,
            int logSessionId,
            TimeUnit unit,
            int version) {
        isLeader = leaderId == memberId;
    }

    @Override
    public void onRoleChange(Cluster.Role role) {
        isLeader = false;
    }

    /** Aeron takes a snapshot only when an operator asks for one. */
    @Override
    public void onTakeSnapshot(ExclusivePublication publication) {
        throw new UnsupportedOperationException("the benchmark takes no snapshots");
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onTerminate(Cluster cluster) {}
}
