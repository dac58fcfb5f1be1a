package dev.huck.json;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the keys or rows of a table to bytes, and back. Equal values have equal bytes on every node. Thread-safe. */
interface BinaryCodec {
    /** Throws a {@link ClassCastException} for a value of another type. */
    void write(@Nullable Object value, ByteWriter out);

    @Nullable
    Object read(ByteReader in);

    /** Returns the lengths of those beginnings of an encoded key that consist of whole components, in ascending order. */
    default int[] componentEnds(byte[] key) {
        ByteReader in = new ByteReader(key);
        read(in);
        return new int[] {in.position()};
    }

    default byte[] encode(@Nullable Object value, int version) {
        ByteWriter out = new ByteWriter(version);
        write(value, out);
        return out.toByteArray();
    }

    /** Returns a codec that also takes null, which sorts first. */
    default BinaryCodec nullable() {
        BinaryCodec present = this;
        return new BinaryCodec() {
            @Override
            public void write(@Nullable Object value, ByteWriter out) {
                out.writeByte(value == null ? 0 : 1);
                if (value != null) {
                    present.write(value, out);
                }
            }

            @Override
            public @Nullable Object read(ByteReader in) {
                return in.readByte() == 0 ? null : present.read(in);
            }
        };
    }

    /** Returns a codec for values that are never null. */
    static <T> BinaryCodec of(Class<T> type, BiConsumer<T, ByteWriter> writer, Function<ByteReader, ?> reader) {
        return new BinaryCodec() {
            @Override
            public void write(@Nullable Object value, ByteWriter out) {
                writer.accept(type.cast(Objects.requireNonNull(value)), out);
            }

            @Override
            public Object read(ByteReader in) {
                return reader.apply(in);
            }
        };
    }
}
