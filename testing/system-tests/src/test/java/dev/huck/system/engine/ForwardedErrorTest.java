package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
class ForwardedErrorTest {
    private static final String TEXT = "UNKNOWN account 'carol'";

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, FailingPaymentMachine::new);

    @Test
    @Timeout(120)
    void applicationErrorStartingWithUnknownIsADefiniteAnswerOnEveryNode() throws Exception {
        for (int number = 0; number < 2; number++) {
            try (Client client = cluster.node(number).client()) {
                Answer answer;
                do { // Retries, because an election may interrupt the command.
                    answer = client.ask(Command.of("pay")).toCompletableFuture().get(60, TimeUnit.SECONDS);
                } while (!answer.result().equals(new Result.Error(TEXT)));
                assertEquals(Answer.Outcome.ANSWERED, answer.outcome(), "at node " + number);
            }
        }
    }

    private static final class FailingPaymentMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            if (!command.name().equals("pay")) {
                throw CommandException.unknown(command);
            }
            applier.write(context -> pay(), Reply::text);
        }

        private static String pay() {
            throw new CommandException(TEXT);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }
}
