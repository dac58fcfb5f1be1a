package dev.huck.bench.peers;

import dev.huck.bench.peers.BenchmarkedRaftNode.CommandCallback;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A session with the Aeron Cluster leader in this process. One thread sends the commands and polls for the replies. */
final class AeronCounterClient {
    /** Half of a term may be unread, which is room for ten thousand commands. */
    private static final String CHANNEL = "aeron:ipc?term-length=4m";

    private static final long OFFER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** A session's replies arrive in the order of its commands. */
    private final Queue<CommandCallback> pending = new ArrayDeque<>();

    private final UnsafeBuffer message = new UnsafeBuffer();
    private final IdleStrategy idle;
    private final AeronCluster cluster;

    AeronCounterClient(String driverFolder, IdleStrategy idle) {
        this.idle = idle;
        cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(driverFolder)
                .ingressChannel(CHANNEL)
                .egressChannel(CHANNEL)
                .messageTimeoutNs(OFFER_TIMEOUT_NANOS)
                .egressListener((session, time, buffer, offset, length, header) ->
                        pending.remove().onComplete(null)));
    }

    void submit(byte[] command, CommandCallback answer) {
        message.wrap(command);
        long result = cluster.offer(message, 0, command.length);
        if (result < 0) {
            long begin = System.nanoTime();
            while (isTemporary(result) && System.nanoTime() - begin < OFFER_TIMEOUT_NANOS) {
                poll();
                result = cluster.offer(message, 0, command.length);
            }
        }
        if (result < 0) {
            answer.onComplete(Publication.errorString(result));
        } else {
            pending.add(answer);
        }
    }

    private static boolean isTemporary(long result) {
        return result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
    }

    /** Completes the commands whose replies have arrived, or idles once if there are none. */
    void poll() {
        idle.idle(cluster.pollEgress());
    }
}
