package dev.huck.script.lua;

import dev.huck.raft.api.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/** Records a reply as text, with one character for each byte. */
public final class TextRecordingReply implements Reply {
    private final StringBuilder text = new StringBuilder();
    /** The number of elements that each open array still expects. */
    private final Deque<Integer> left = new ArrayDeque<>();

    public String text() {
        return text.toString();
    }

    private void add(Object value) {
        text.append(value);
        while (!left.isEmpty()) {
            int more = left.pop() - 1;
            if (more > 0) {
                left.push(more);
                text.append(", ");
                return;
            }
            text.append(']');
        }
    }

    @Override
    public void simple(String status) {
        add("+" + status);
    }

    @Override
    public void error(String message) {
        add("-" + message);
    }

    @Override
    public void integer(long value) {
        add(value);
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        add(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
    }

    @Override
    public void nil() {
        add("nil");
    }

    @Override
    public void nilArray() {
        add("nil");
    }

    @Override
    public void array(int size) {
        if (size == 0) {
            add("[]");
        } else {
            text.append('[');
            left.push(size);
        }
    }

    @Override
    public void map(int size) {
        array(2 * size);
    }

    @Override
    public void set(int size) {
        array(size);
    }

    @Override
    public void decimal(double value) {
        add(value);
    }

    @Override
    public void bool(boolean value) {
        add(value);
    }

    @Override
    public void verbatim(String verbatim) {
        add(verbatim);
    }
}
