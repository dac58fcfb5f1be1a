package dev.huck.example.clone;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.solo.SoloNode;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Repeats the basic command tests through a real client connection to a {@code SoloNode}, whose engine is not Raft. */
class SoloNodeCommandsTest extends BasicCommandsTest {
    @TempDir
    Path folder;

    private SoloNode solo;

    @Override
    TestCommandSender open() throws Exception {
        solo = new SoloNode(folder, CloneMachine::new);
        Client client = solo.client();
        return (name, arguments) -> {
            try {
                return client.send(Command.of(name, arguments))
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        };
    }

    @AfterEach
    void close() {
        solo.close();
    }
}
