package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class OtherMachinesTest {
    /** Takes every command for a write. */
    private static final class Tickets implements Machine {
        private long last;

        @Override
        public void command(Applier applier, Command command) {
            applier.write((context, same, reply) -> reply.integer(++last), command);
        }

        @Override
        public Snapshot snapshot() {
            long now = last;
            return out -> out.writeLong(now);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            last = in.readLong();
        }
    }

    @Test
    void machineThatIsNoTypedServiceHasNoApiAndGetsNoCommand() {
        try (TestCluster cluster = TestCluster.of(1, Tickets::new)
                .options(options -> options.password("a long one").refusesHiddenCommands(false))
                .start()) {
            ApiClient stranger = ApiClient.of(cluster.node(0));
            String nothing = stranger.get("/nothing").response().body();
            for (ApiClient api : List.of(stranger, stranger.as("default", "a long one"))) {
                for (String path : List.of("/openapi.json", "/call/ticket", "/feed", "/groups/default/call/ticket")) {
                    assertEquals(nothing, api.get(path).response().body());
                }
            }
            assertEquals(1, cluster.send("ticket").asLong());
        }
    }
}
