package dev.huck.example.clone.command.support;

import dev.huck.raft.api.Reply;
import org.jspecify.annotations.Nullable;

/** A reply that discards everything written to it, except for an error message. */
public final class DiscardingReply implements Reply {
    private @Nullable String error;

    /** Returns the error message that the command replied, or null if there was no error. */
    public @Nullable String error() {
        return error;
    }

    @Override
    public void error(String message) {
        error = message;
    }

    @Override
    public void simple(String text) {}

    @Override
    public void integer(long value) {}

    @Override
    public void bulk(byte[] bytes, int offset, int length) {}

    @Override
    public void nil() {}

    @Override
    public void nilArray() {}

    @Override
    public void array(int size) {}

    @Override
    public void map(int size) {}

    @Override
    public void set(int size) {}

    @Override
    public void decimal(double value) {}

    @Override
    public void bool(boolean value) {}

    @Override
    public void verbatim(String text) {}
}
