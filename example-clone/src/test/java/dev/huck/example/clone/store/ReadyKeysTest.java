package dev.huck.example.clone.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.WriteContext;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests the order of ready keys, which entries from before the commands of Redis 7.4 need. */
class ReadyKeysTest {
    private final ReadyKeys keys = new ReadyKeys(new Database(new CommandVersionGate()));
    private final WriteContext context = new OldEntry();

    private int markReady(String name) {
        byte[] key = name.getBytes(UTF_8);
        keys.markReady(context, key, StoredValue.DataType.LIST);
        return keys.readyOrder(context, key);
    }

    @Test
    void entryThatCreatesManyKeysRemembersOnlyTheAwaitedOnesBeyondALimit() {
        for (int i = 0; i < 50_000; i++) {
            markReady("key" + i);
        }
        assertEquals(Integer.MAX_VALUE, markReady("another"));
        int first = markReady("awaited first");
        int second = markReady("awaited second");
        assertTrue(first < second && second < Integer.MAX_VALUE);
    }

    private static final class OldEntry extends StandaloneWriteContext {
        @Override
        public boolean isAwaited(byte[] topic) {
            return new String(topic, UTF_8).contains("awaited");
        }

        @Override
        public int version() {
            return CommandVersionGate.SCRIPTS_VERSION;
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public long nanos() {
            return 1;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(1);
        }
    }
}
