package dev.huck.runtime.testing;

import dev.huck.raft.api.spi.ReplySink;
import java.nio.charset.StandardCharsets;

/** Records replies as text, in RESP notation on one line: {@code +OK :1 $abc *2 …}. */
public class TextReplySink implements ReplySink {
    public final StringBuilder text = new StringBuilder();
    /** Whether the sink reports every reply as truncated. */
    public boolean cuts;

    private final boolean resp3;

    public TextReplySink(boolean resp3) {
        this.resp3 = resp3;
    }

    private void add(String item) {
        text.append(text.isEmpty() ? "" : " ").append(item);
    }

    @Override
    public boolean isLastCut() {
        return cuts;
    }

    @Override
    public void simple(String value) {
        add("+" + value);
    }

    @Override
    public void error(String message) {
        add("-" + message);
    }

    @Override
    public void integer(long value) {
        add(":" + value);
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        add("$" + new String(bytes, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public void nil() {
        add(resp3 ? "_" : "$-1");
    }

    @Override
    public void nilArray() {
        add(resp3 ? "_" : "*-1");
    }

    @Override
    public void array(int size) {
        add("*" + size);
    }

    @Override
    public void map(int size) {
        add(resp3 ? "%" + size : "*" + 2 * size);
    }

    @Override
    public void set(int size) {
        add((resp3 ? "~" : "*") + size);
    }

    @Override
    public void decimal(double value) {
        add((resp3 ? "," : "$") + value);
    }

    @Override
    public void bool(boolean value) {
        add(resp3 ? "#" + value : value ? ":1" : ":0");
    }

    @Override
    public void verbatim(String value) {
        add((resp3 ? "=" : "$") + value);
    }

    @Override
    public int mark() {
        return text.length();
    }

    @Override
    public void rewind(int mark) {
        text.setLength(mark);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
