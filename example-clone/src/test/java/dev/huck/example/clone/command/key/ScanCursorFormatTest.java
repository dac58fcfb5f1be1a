package dev.huck.example.clone.command.key;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests how many keys are examined to find the key of a cursor that is not cached. */
class ScanCursorFormatTest {
    @Test
    void keyAmongTenMillionIsFoundNearItsPosition() {
        for (long number : new long[] {0, 1, 5_432_109, 9_999_999}) {
            NumberedKeys keys = new NumberedKeys(0, 10_000_000);
            long cursor = ScanCursorFormat.withPosition(key(number), keys);
            assertEquals(cursor, (long) (double) cursor);
            assertArrayEquals(key(number), ScanCursorFormat.find(cursor, keys));
            assertTrue(keys.visited < 1_000, keys.visited + " keys");
        }
    }

    @Test
    void keyIsFoundAfterThousandsOfKeysWereAddedOrDeleted() {
        long cursor = ScanCursorFormat.withPosition(key(500_000), new NumberedKeys(0, 1_000_000));
        assertArrayEquals(key(500_000), ScanCursorFormat.find(cursor, new NumberedKeys(10_000, 1_000_000)));
        assertArrayEquals(key(500_000), ScanCursorFormat.find(cursor, new NumberedKeys(0, 990_000)));
    }

    @Test
    void searchForADeletedKeyIsBounded() {
        long cursor = ScanCursorFormat.withPosition(key(5), new NumberedKeys(0, 10));
        NumberedKeys keys = new NumberedKeys(10, 10_000_000);
        assertNull(ScanCursorFormat.find(cursor, keys));
        assertTrue(keys.visited < 50_000, keys.visited + " keys");
        assertNull(ScanCursorFormat.find(cursor, new NumberedKeys(0, 0)));
        assertNull(ScanCursorFormat.find(-1, keys));
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** The keys with the numbers from {@code first} to before {@code end}. */
    private static final class NumberedKeys implements ScannedKeys {
        private final long first;
        private final long end;
        private long visited;

        NumberedKeys(long first, long end) {
            this.first = first;
            this.end = end;
        }

        @Override
        public long size() {
            return end - first;
        }

        @Override
        public long rank(byte[] key) {
            return ByteBuffer.wrap(key).getLong() - first;
        }

        @Override
        public byte[] nth(long rank) {
            return key(first + rank);
        }

        @Override
        public void visit(byte[] from, Predicate<byte[]> continues) {
            for (long rank = rank(from); rank < size() && continues.test(nth(rank)); rank++) {
                visited++;
            }
        }
    }
}
