package dev.huck.coordination.lock;

import dev.huck.raft.api.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records one reply as text, with the elements of an aggregate reply separated by spaces. */
final class CapturedReply implements Reply {
    private final List<String> parts = new ArrayList<>();

    /** Returns the reply; null if none has been written yet. */
    @Nullable
    String text() {
        return parts.isEmpty() ? null : String.join(" ", parts);
    }

    @Override
    public void simple(String text) {
        parts.add(text);
    }

    @Override
    public void error(String message) {
        parts.add(message);
    }

    @Override
    public void integer(long value) {
        parts.add(Long.toString(value));
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        parts.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public void nil() {
        parts.add("null");
    }

    @Override
    public void nilArray() {
        nil();
    }

    @Override
    public void array(int size) {
        parts.add("[" + size + "]");
    }

    @Override
    public void map(int size) {
        parts.add("{" + size + "}");
    }

    @Override
    public void set(int size) {
        array(size);
    }

    @Override
    public void decimal(double value) {
        parts.add(Double.toString(value));
    }

    @Override
    public void bool(boolean value) {
        parts.add(Boolean.toString(value));
    }

    @Override
    public void verbatim(String text) {
        parts.add(text);
    }
}
