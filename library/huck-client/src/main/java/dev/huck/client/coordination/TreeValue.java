package dev.huck.client.coordination;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The value of a key in the coordinator's tree. The value of a queue or set is empty. Immutable. */
public final class TreeValue {
    private final byte[] bytes;
    private final long index;

    TreeValue(byte[] bytes, long index) {
        this.bytes = bytes;
        this.index = index;
    }

    /**
     * Returns the value as bytes.
     *
     * @return a copy of the bytes
     */
    public byte[] bytes() {
        return bytes.clone();
    }

    /**
     * Returns the value as text.
     *
     * @return the bytes, decoded as UTF-8
     */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * Returns the number of the key's last change.
     *
     * @return the number, as the condition {@code IF INDEX} expects it
     */
    public long index() {
        return index;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TreeValue value && index == value.index && Arrays.equals(bytes, value.bytes);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index);
    }

    /** Returns {@link #text}. */
    @Override
    public String toString() {
        return text();
    }
}
