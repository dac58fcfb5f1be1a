package dev.huck.json;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Keeps the reply of a typed service's method, which is a single value, as its type in RESP and its bytes. Snapshots have that form. */
final class StoredReply implements Reply {
    private byte[] encoded;

    StoredReply() {
        this(new byte[] {'_'});
    }

    StoredReply(byte[] encoded) {
        this.encoded = encoded;
    }

    /** Returns the stored form, which the caller must not modify. */
    byte[] encoded() {
        return encoded;
    }

    byte[] value() {
        return Arrays.copyOfRange(encoded, 1, encoded.length);
    }

    private String valueAsText() {
        return new String(encoded, 1, encoded.length - 1, StandardCharsets.UTF_8);
    }

    /** Repeats the reply. An error is thrown, as the method's error was. */
    void writeTo(Reply reply) {
        switch (encoded[0]) {
            case '+' -> reply.simple(valueAsText());
            case '-' -> throw new CommandException(valueAsText());
            case ':' -> reply.integer(Long.parseLong(valueAsText()));
            case '#' -> reply.bool(encoded[1] == 't');
            case '$' -> reply.bulk(encoded, 1, encoded.length - 1);
            default -> reply.nil();
        }
    }

    Result toResult() {
        return switch (encoded[0]) {
            case '+' -> new Result.Simple(valueAsText());
            case '-' -> new Result.Error(valueAsText());
            case ':' -> new Result.Int(Long.parseLong(valueAsText()));
            case '#' -> new Result.Bool(encoded[1] == 't');
            case '$' -> new Result.Bulk(value());
            default -> new Result.Nil();
        };
    }

    private void store(String typeAndValue) {
        encoded = typeAndValue.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void simple(String text) {
        store("+" + text);
    }

    @Override
    public void error(String message) {
        store("-" + message);
    }

    @Override
    public void integer(long value) {
        store(":" + value);
    }

    @Override
    public void bool(boolean value) {
        store(value ? "#t" : "#f");
    }

    @Override
    public void nil() {
        store("_");
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        encoded = ByteBuffer.allocate(1 + length)
                .put((byte) '$')
                .put(bytes, offset, length)
                .array();
    }

    @Override
    public void nilArray() {
        throw unexpected();
    }

    @Override
    public void array(int size) {
        throw unexpected();
    }

    @Override
    public void map(int size) {
        throw unexpected();
    }

    @Override
    public void set(int size) {
        throw unexpected();
    }

    @Override
    public void decimal(double value) {
        throw unexpected();
    }

    @Override
    public void verbatim(String text) {
        throw unexpected();
    }

    private static IllegalStateException unexpected() {
        return new IllegalStateException("a typed service has no reply of this type");
    }
}
