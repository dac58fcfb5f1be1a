package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class HashFieldExpiryDowngradeTest {
    private static byte[] encoded(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(command.encodedLength());
        command.encode(bytes);
        return bytes.array();
    }

    @Test
    void olderClusterGetsHsetForTheIncrementThatRedis8Replicates() {
        assertArrayEquals(
                encoded(Command.of("hset", "h", "f", "1.5")),
                HashFieldExpiryDowngrade.of(encoded(Command.of("hsetex", "h", "KEEPTTL", "FIELDS", 1, "f", "1.5"))));
    }

    @Test
    void importIntoAnOlderClusterStopsAtTheFirstTtlAndNamesTheHash() {
        for (Command command : List.of(
                Command.of("hsetex", "h", "pxat", 5, "fields", 1, "f", "v"),
                Command.of("hpexpireat", "h", 5, "fields", 1, "f"))) {
            MigrationException error =
                    assertThrows(MigrationException.class, () -> HashFieldExpiryDowngrade.of(encoded(command)));
            assertTrue(error.getMessage().startsWith("the hash 'h' has a field with a TTL"), error.getMessage());
        }
    }
}
