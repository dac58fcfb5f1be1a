package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.raft.testkit.cluster.TestCluster;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that Lettuce, which speaks RESP3 by default, decodes the pushes of {@code FOLLOW}. */
@Tag("ci")
class FollowWithLettuceTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new).options(options -> options.backend("memory"));

    private static final ProtocolKeyword FOLLOW = () -> "FOLLOW".getBytes(StandardCharsets.US_ASCII);

    @Test
    void conditionalChangeAndDeletionAreDecoded() throws InterruptedException {
        NODE.send("BLOB", "PUT", "/key", "value", "IF", "MISSING").orThrow();
        NODE.send("DELETE", "/key").orThrow();
        BlockingQueue<Object> changes = new LinkedBlockingQueue<>();
        try (RedisClient client = RedisClient.create("redis://" + NODE.node(0).address());
                StatefulRedisConnection<String, String> connection = client.connect()) {
            connection.addListener(push ->
                    changes.add(push.getContent(StringCodec.UTF8::decodeValue).get(1)));
            CommandArgs<String, String> arguments =
                    new CommandArgs<>(StringCodec.UTF8).add("/key").add("AFTER").add(0);
            Future<String> end = connection.async().dispatch(FOLLOW, new StatusOutput<>(StringCodec.UTF8), arguments);
            String created = String.valueOf(changes.poll(30, TimeUnit.SECONDS));
            assertTrue(created.contains("conditional, 1"), created);
            String deleted = String.valueOf(changes.poll(30, TimeUnit.SECONDS));
            assertTrue(deleted.contains("event, delete"), deleted);
            assertFalse(end.isDone());
        }
    }
}
