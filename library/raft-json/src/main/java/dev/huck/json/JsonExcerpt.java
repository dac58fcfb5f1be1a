package dev.huck.json;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A range of a value's JSON, which ends between two characters.
 *
 * @param end the offset at which the rest begins; 0 if there is none
 */
record JsonExcerpt(String text, long end) {
    /**
     * Converts a value only up to the range's end.
     *
     * @throws IOException if the value can't be written
     */
    static JsonExcerpt of(StatePart.Json value, long offset, int maxBytes) throws IOException {
        Range range = new Range(offset, maxBytes + 1);
        try {
            value.writeTo(range);
        } catch (IOException | RuntimeException e) {
            // A serializer may have wrapped the exception with which a full range has stopped it.
            if (!range.isFull()) {
                throw e;
            }
        }
        byte[] bytes = range.kept.toByteArray();
        int length = Math.min(bytes.length, maxBytes);
        while (range.isFull() && (bytes[length] & 0xC0) == 0x80) {
            length--;
        }
        return new JsonExcerpt(
                new String(bytes, 0, length, StandardCharsets.UTF_8), range.isFull() ? offset + length : 0);
    }

    private static final class Range extends OutputStream {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private final int capacity;
        private long toSkip;

        Range(long offset, int capacity) {
            this.toSkip = offset;
            this.capacity = capacity;
        }

        boolean isFull() {
            return kept.size() == capacity;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int skipped = (int) Math.min(toSkip, length);
            toSkip -= skipped;
            kept.write(bytes, offset + skipped, Math.min(length - skipped, capacity - kept.size()));
            if (isFull()) {
                throw new IOException("the range is complete");
            }
        }
    }
}
