package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.client.HuckClient;
import dev.huck.guide.Outbox.Letter;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Feed;
import dev.huck.raft.api.FeedEvent;
import dev.huck.raft.api.Node;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
class OutboxTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(1, Outbox::machine);

    @Test
    void leaderSendsTheLettersThatClientsSubmit() throws Exception {
        Node node = cluster.node(0);
        String address = node.address();
        try (HuckClient client = HuckClient.connect(address)) {
            Outbox outbox = client.as(Outbox.class);
            long first = outbox.submit("Dear Anna");
            long second = client.call("SUBMIT", "Dear Ben").asLong();

            Feed<Letter> feed = client.feed(Letter.class);
            List<FeedEvent<Letter>> letters = feed.read(0, 100, Duration.ofSeconds(10));
            assertEquals(new Letter(first, "Dear Anna"), letters.get(0).value());
            assertThrows(CommandException.class, () -> client.call("SUBMIT"));
            BlockingQueue<Letter> sent = new LinkedBlockingQueue<>();
            node.whileLeader(Outbox.sender((letter, key, term) -> sent.add(letter)));
            assertEquals(new Letter(first, "Dear Anna"), sent.poll(30, TimeUnit.SECONDS));
            assertEquals(new Letter(second, "Dear Ben"), sent.poll(30, TimeUnit.SECONDS));
        }
    }
}
