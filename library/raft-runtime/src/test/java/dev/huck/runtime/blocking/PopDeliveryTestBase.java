package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Consistency;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.QueueMachineTestBase;
import java.util.List;
import java.util.function.Consumer;

/** The base class for tests of the push-backs and delivery acknowledgements that a node writes after a pop. */
abstract class PopDeliveryTestBase extends QueueMachineTestBase {
    void relay(QueuedClientCommand forwarded, Consumer<ReplyCodec> answer) {
        ReplyCodec reply = new ReplyCodec();
        answer.accept(reply);
        shell.machines.relayReply(forwarded, 0, reply.take().get(0));
        shell.manualThread.run();
    }

    void fail(QueuedClientCommand write, String error) {
        shell.machines.fail(List.of(write), error);
        settle();
        settle();
    }

    void settle() {
        shell.manualThread.run();
        shell.manualThread.advanceTime(200_000_000);
    }

    void assertQueueHolds(String elements) {
        TestClient other = shell.connect();
        for (int quiet = 0; quiet < 3; quiet = shell.loop.submitted.isEmpty() ? quiet + 1 : 0) {
            received(other);
            settle();
        }
        assertEquals("$" + elements, other.read(Consistency.LOW, "all").received());
    }
}
