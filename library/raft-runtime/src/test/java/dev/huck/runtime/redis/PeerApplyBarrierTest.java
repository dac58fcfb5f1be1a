package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class PeerApplyBarrierTest {

    @Test
    void membersAreAskedForTheirAppliedIndex() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        CompletionStage<Void> passed = new PeerApplyBarrier(shell.context, shell.machines).pass();
        shell.manualThread.run();
        assertTrue(passed.toCompletableFuture().isDone());
        assertTrue(shell.loop.calls.contains("ask applied-index"));
    }
}
