package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.testing.Shell.Guest;
import java.util.List;
import java.util.function.Consumer;

/** The base class for tests of the push-backs and delivery acknowledgements that a node writes after a pop. */
abstract class WithPops extends WithQueue {
    void relay(Operation forwarded, Consumer<ReplyBytes> answer) {
        ReplyBytes reply = new ReplyBytes();
        answer.accept(reply);
        shell.machines.relayed(forwarded, 0, reply.take().get(0));
        shell.stage.run();
    }

    void fail(Operation write, String error) {
        shell.machines.fail(List.of(write), error);
        settle();
        settle();
    }

    void settle() {
        shell.stage.run();
        shell.stage.pass(200_000_000);
    }

    void assertLeft(String elements) {
        Guest other = shell.connect();
        for (int quiet = 0; quiet < 3; quiet = shell.loop.submitted.isEmpty() ? quiet + 1 : 0) {
            received(other);
            settle();
        }
        assertEquals("$" + elements, other.read(Consistency.LOW, "all").received());
    }
}
