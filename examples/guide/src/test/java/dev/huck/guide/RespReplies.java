package dev.huck.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.raft.api.spi.ReplySink;
import java.io.ByteArrayOutputStream;

/** Collects a client's replies in RESP2, until the engine flushes them. */
final class RespReplies extends ByteArrayOutputStream implements ReplySink {
    private void line(String text) {
        writeBytes((text.replace('\r', ' ').replace('\n', ' ') + "\r\n").getBytes(UTF_8));
    }

    @Override
    public int mark() {
        return count;
    }

    @Override
    public void rewind(int mark) {
        count = mark;
    }

    @Override
    public void simple(String text) {
        line("+" + text);
    }

    @Override
    public void error(String message) {
        line("-" + message);
    }

    @Override
    public void integer(long value) {
        line(":" + value);
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        line("$" + length);
        write(bytes, offset, length);
        line("");
    }

    @Override
    public void nil() {
        line("$-1");
    }

    @Override
    public void nilArray() {
        line("*-1");
    }

    @Override
    public void array(int size) {
        line("*" + size);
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
        text(Double.toString(value));
    }

    @Override
    public void bool(boolean value) {
        integer(value ? 1 : 0);
    }

    @Override
    public void verbatim(String text) {
        text(text);
    }
}
