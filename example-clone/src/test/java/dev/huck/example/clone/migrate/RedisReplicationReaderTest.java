package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RedisReplicationReaderTest {
    private final MigrationBatchQueue batches = new MigrationBatchQueue(StreamRouting.FILES, 0);
    private final RedisReplicationReader replica = new RedisReplicationReader(
            new SourceRedis(new ServerEndpoint("127.0.0.1", 1, null, null, null)),
            0,
            "run",
            0,
            null,
            true,
            Set.of(),
            (commands, isTransaction, after) -> batches.add(0, commands, after),
            new MigrationProgressPrinter(System.out));

    private List<CommandBatch> take() throws InterruptedException {
        return Objects.requireNonNull(batches.take(1));
    }

    @Test
    void replicatedTransactionStaysInOneBatchWhateverItsSize() throws Exception {
        replica.command(Command.of("MULTI"), "id", 1);
        replica.command(Command.of("SET", "a", new byte[2 * MigrationBatchQueue.BATCH_BYTES]), "id", 2);
        replica.command(Command.of("SELECT", 5), "id", 3);
        replica.command(Command.of("INCR", "b"), "id", 4);
        assertEquals(List.of(), take());

        replica.command(Command.of("EXEC"), "id", 5);
        List<CommandBatch> taken = take();
        assertEquals(1, taken.size());
        assertEquals(MigrationPosition.of("id 5 5"), taken.get(0).position());
        List<String> commands = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(taken.get(0).commands()); in.hasRemaining(); ) {
            Command command = Command.decode(in);
            commands.add(command.name() + " " + command.string(0));
        }
        assertEquals(List.of("select 0", "set a", "select 5", "incr b"), commands);
    }

    @Test
    void transactionThatCouldFillTheProgramsHeapAsksForANewCopy() throws Exception {
        Command set = Command.of("SET", "a", new byte[1 << 20]);
        replica.command(Command.of("MULTI"), "id", 1);
        NewCopyException refusal = assertThrows(NewCopyException.class, () -> {
            for (long sent = 0; sent < Runtime.getRuntime().maxMemory() / 4; sent += set.encodedLength()) {
                replica.command(set, "id", 2 + sent);
            }
        });
        assertEquals(0, refusal.stream);
        assertEquals(List.of(), take());
    }

    @Test
    void psyncIsRepeatedWhileAShardMovesButNotAfterARefusal() {
        RedisReplicationLink link = new RedisReplicationLink(
                new ServerEndpoint("127.0.0.1", 1, null, null, null), "shard-0", null, replica, () -> 0);
        assertThrows(IOException.class, () -> link.trySync("UNKNOWN the replica of the group 'shard-0' has stopped"));
        assertThrows(IOException.class, () -> link.trySync("CLUSTERDOWN no replica can be reached"));
        assertThrows(MigrationException.class, () -> link.trySync("NOPERM this user has no permissions"));
    }

    @Test
    void dumpIsAcceptedOnlyFromTheServerThatWasChecked() {
        replica.onFullResync("run");
        assertEquals(-1, assertThrows(NewCopyException.class, () -> replica.onFullResync("another run")).stream);
    }
}
