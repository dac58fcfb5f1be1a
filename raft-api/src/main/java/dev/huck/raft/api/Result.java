package dev.huck.raft.api;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A reply as a value, as returned by {@link Client}. */
public sealed interface Result {

    /**
     * A status reply (simple string).
     *
     * @param text the text
     */
    record Simple(String text) implements Result {}

    /**
     * An error reply.
     *
     * @param message starts with an error code
     */
    @SuppressWarnings("JavaLangClash") // This type is always written as Result.Error.
    record Error(String message) implements Result {}

    /**
     * An integer reply.
     *
     * @param value the value
     */
    record Int(long value) implements Result {}

    /**
     * A byte string reply (bulk string).
     *
     * @param bytes the bytes; not copied
     */
    @SuppressWarnings("ArrayRecordComponent") // equals, hashCode and toString are overridden
    record Bulk(byte[] bytes) implements Result {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bulk bulk && Arrays.equals(bytes, bulk.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return "Bulk[" + asString() + "]";
        }
    }

    /** A null reply. */
    record Nil() implements Result {}

    /**
     * A floating-point reply.
     *
     * @param value the value
     */
    record Decimal(double value) implements Result {}

    /**
     * A boolean reply.
     *
     * @param value the value
     */
    record Bool(boolean value) implements Result {}

    /**
     * An array, a set, or a map as alternating keys and values.
     *
     * @param elements the elements
     */
    record Array(List<Result> elements) implements Result {
        /** Makes an immutable copy of the list. */
        public Array {
            elements = List.copyOf(elements);
        }
    }

    /**
     * Whether this is an error.
     *
     * @return true for an error reply
     */
    default boolean isError() {
        return this instanceof Error;
    }

    /**
     * Returns this result, or throws if it is an error.
     *
     * @return this
     * @throws CommandException with the error's message
     */
    default Result orThrow() {
        if (this instanceof Error error) {
            throw new CommandException(error.message());
        }
        return this;
    }

    /**
     * Returns the value of an integer reply.
     *
     * @return the value
     * @throws CommandException if this is an error
     * @throws IllegalStateException if this is not an integer
     */
    default long asLong() {
        if (orThrow() instanceof Int integer) {
            return integer.value();
        }
        throw new IllegalStateException("not an integer: " + this);
    }

    /**
     * Returns a status or byte string as text.
     *
     * @return the text
     * @throws CommandException if this is an error
     * @throws IllegalStateException if this is of another type
     */
    default String asString() {
        if (orThrow() instanceof Simple simple) {
            return simple.text();
        }
        if (this instanceof Bulk bulk) {
            return new String(bulk.bytes(), StandardCharsets.UTF_8);
        }
        throw new IllegalStateException("not a string: " + this);
    }
}
