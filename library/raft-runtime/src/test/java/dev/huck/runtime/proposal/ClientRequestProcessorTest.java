package dev.huck.runtime.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientRequestProcessorTest {
    private static final long MILLIS = 1_000_000L;

    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final RequestQueue queue = shell.newQueue();
    private final ClientRequestProcessor requests =
            shell.newProcessor(Options.builder().build(), queue);

    ClientRequestProcessorTest() throws IOException {}

    private void submit(ClientRequest... submitted) {
        queue.submit(List.of(submitted));
        requests.process(shell.loop.state());
    }

    private TestClient reads(long maxStaleMillis) {
        TestClient client = shell.connect();
        client.read(ReadOptions.at(Consistency.LOW).maxStale(Duration.ofMillis(maxStaleMillis)), "get");
        return client;
    }

    @Test
    void stalenessIsMeasuredFromTheCommitIndexRequestNotFromItsAnswer() {
        requests.refresh();
        shell.manualThread.advanceTime(300 * MILLIS);
        requests.onReadIndex(shell.loop.readIndexRequests.remove(0), 0);
        assertEquals("", reads(299).received());
        assertEquals(":0", reads(300).received());
    }

    @Test
    void pendingCommitIndexRequestIsNotRepeatedAndKeepsItsStartTime() {
        requests.refresh();
        shell.manualThread.advanceTime(200 * MILLIS);
        requests.refresh(); // a second reader asks while the first request is pending
        shell.manualThread.advanceTime(100 * MILLIS);
        requests.onReadIndex(shell.loop.readIndexRequests.remove(0), 0);
        assertEquals("", reads(299).received());
        requests.refresh();
        requests.onReadIndex(shell.loop.readIndexRequests.remove(0), 0);
        assertEquals(":0", reads(0).received());
    }

    @Test
    void stoppedNodeDoesNotRequestTheCommitIndexAgain() {
        requests.refresh();
        requests.stop();
        requests.onFailed(shell.loop.readIndexRequests.remove(0), RequestContext.Failure.NOT_LEADER);
        requests.refresh();
        shell.manualThread.advanceTime(200 * MILLIS);
        assertEquals(List.of(), shell.loop.readIndexRequests);
    }

    @ParameterizedTest
    @CsvSource({"TRANSFERRING, -BUSY leadership is being handed over", "BUSY, -BUSY too many commands"})
    void writeThatTheLeaderRejectsIsAnsweredWithTheReason(RequestContext.Failure reason, String error) {
        TestClient client = shell.connect().send("inc");
        submit(shell.loop.take());
        requests.onFailed(shell.loop.proposals.get(0).context(), reason);
        String reply = client.received();
        assertTrue(reply.startsWith(error), reply);
    }

    @Test
    void commandsOfAProposalWhoseTermHasEndedAreProposedAgainBeforeLaterOnes() {
        TestClient client = shell.connect().send("add 1");
        submit(shell.loop.take());
        client.send("add 2");
        submit(shell.loop.take()); // waits for the entry in flight
        requests.onFailed(shell.loop.proposals.remove(0).context(), RequestContext.Failure.TERM_ENDED);
        shell.manualThread.advanceTime(200 * MILLIS);
        submit();
        assertEquals(
                List.of("1", "2"),
                LogEntryCodec.commands(shell.loop.proposals.get(0).payload()).stream()
                        .map(add -> add.string(0))
                        .toList());
    }

    @Test
    void writeIsNotForwardedAheadOfAnEarlierOneThatWasSubmittedToThisNodeAsLeader() {
        shell.loop.setMembers(1, 2);
        TestClient client = shell.connect().send("add 1");
        shell.loop.forwards = true;
        shell.loop.answersForwardedWrites = true;
        client.send("add 2");
        submit(shell.loop.take(), shell.loop.take());
        assertEquals(List.of(), shell.loop.messages);
        shell.manualThread.run();
        assertEquals("1", shell.loop.take().command().string(0));
        assertEquals("2", shell.loop.take().command().string(0));
    }
}
