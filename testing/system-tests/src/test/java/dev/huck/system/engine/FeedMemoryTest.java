package dev.huck.system.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.huck.harness.Await;
import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class FeedMemoryTest {
    private volatile long machineThread;

    static final class Count {
        long events;
    }

    @SuppressWarnings("deprecation") // JDK 17 has no threadId
    private Machine machine() {
        return Machines.json(
                new Count(),
                commands -> commands.write("emit count", (state, context, command) -> {
                    machineThread = Thread.currentThread().getId();
                    for (long i = command.integer(0); i > 0; i--) {
                        context.emit(new byte[1]);
                        state.events++;
                    }
                    return state.events;
                }));
    }

    private long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(machineThread);
    }

    @Test
    void repliesAreNotBuiltForAConsumerThatHasDisconnected() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, this::machine).start()) {
            cluster.send("emit", 10_000).orThrow();
            String reads = "RAFT FEED READ " + cluster.client().feed().latest() + " BLOCK 0\r\n"
                    + "RAFT FEED READ 0 COUNT 10000\r\n".repeat(50);
            URI node = URI.create("redis://" + cluster.node(0).address());
            long before = allocatedBytes();
            try (Socket socket = new Socket(node.getHost(), node.getPort())) {
                socket.setSoLinger(true, 0);
                socket.getOutputStream().write(("PING\r\n" + reads + "RAFT SNAPSHOT NOW\r\n").getBytes(UTF_8));
                assertEquals('+', socket.getInputStream().read());
            }
            Await.until(
                    "the last queued command", () -> cluster.node(0).status().snapshotIndex() > 0);
            long allocated = allocatedBytes() - before;
            assertTrue(allocated < 20 << 20, allocated + " bytes");
        }
    }
}
