package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerApplyBarrierTest {
    @ParameterizedTest
    @CsvSource({"4, false", "5, true"})
    void membersAreAskedOnlyInAProtocolThatHasTheQuestion(int protocol, boolean isAsked) throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        shell.loop.protocol = protocol;

        CompletionStage<Void> passed = new PeerApplyBarrier(shell.context, shell.machines).pass();
        shell.manualThread.run();

        assertTrue(passed.toCompletableFuture().isDone());
        assertEquals(isAsked, shell.loop.calls.contains("ask applied-index"));
    }
}
