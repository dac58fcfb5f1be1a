package dev.huck.runtime.reply;

import dev.huck.raft.api.spi.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records a reply that is ready before earlier replies on its connection, and writes it later. A reply that is too long
 * is dropped and marked as such. This case is rare, so the class is kept simple.
 */
public final class RecordedReply implements ReplySink {
    private static final byte[] EMPTY = {};
    private static final long BYTES_PER_CALL = 64;
    /**
     * Bytes that {@code QueuedClientCommand.OVERHEAD} already accounts for, so that a number or a short line can be
     * recorded even when the memory budget is used up.
     */
    private static final long PREPAID_BYTES = 3 * BYTES_PER_CALL;

    private final List<Consumer<ExactlyOneReplyGuard>> calls = new ArrayList<>();
    private final long maxBytes;
    private long bytes;
    private boolean tooLong;
    private boolean isPrepaid;

    /** @param maxBytes the maximum {@link #cost} */
    public RecordedReply(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the reply's approximate memory use, beyond the overhead that its operation already counts. */
    public long cost() {
        return isPrepaid ? 0 : Math.max(0, bytes + BYTES_PER_CALL * calls.size() - PREPAID_BYTES);
    }

    /** Makes the {@link #cost} 0, because another limit bounds this reply's memory. */
    public void markPrepaid() {
        isPrepaid = true;
    }

    /** Whether the reply was dropped because it was too long. */
    public boolean isTooLong() {
        return tooLong;
    }

    /** Writes the recorded reply. */
    public void replay(ExactlyOneReplyGuard to) {
        calls.forEach(call -> call.accept(to));
    }

    private void record(long more, Consumer<ExactlyOneReplyGuard> call) {
        bytes += more;
        calls.add(call);
        if (tooLong || cost() > maxBytes) {
            tooLong = true;
            drop();
        }
    }

    private void record(Consumer<ExactlyOneReplyGuard> call) {
        record(0, call);
    }

    private void drop() {
        calls.clear();
        bytes = 0;
    }

    @Override
    public void simple(String text) {
        record(2L * text.length(), to -> to.simple(text));
    }

    @Override
    public void error(String message) {
        record(2L * message.length(), to -> to.refuse(message));
    }

    @Override
    public void failure(String message) {
        record(2L * message.length(), to -> to.error(message));
    }

    @Override
    public void integer(long value) {
        record(to -> to.integer(value));
    }

    @Override
    public void bulk(byte[] from, int offset, int length) {
        // Do not copy a value that exceeds the memory limit.
        byte[] copy = length - PREPAID_BYTES > maxBytes ? EMPTY : Arrays.copyOfRange(from, offset, offset + length);
        record(length, to -> to.bulk(copy));
    }

    @Override
    public void nil() {
        record(ExactlyOneReplyGuard::nil);
    }

    @Override
    public void nilArray() {
        record(ExactlyOneReplyGuard::nilArray);
    }

    @Override
    public void array(int size) {
        record(to -> to.array(size));
    }

    @Override
    public void map(int size) {
        record(to -> to.map(size));
    }

    @Override
    public void set(int size) {
        record(to -> to.set(size));
    }

    @Override
    public void pairs(int size) {
        record(to -> to.pairs(size));
    }

    @Override
    public void pair() {
        record(ExactlyOneReplyGuard::pair);
    }

    @Override
    public void entries(int size) {
        record(to -> to.entries(size));
    }

    @Override
    public void entry() {
        record(ExactlyOneReplyGuard::entry);
    }

    @Override
    public void decimal(double value) {
        record(to -> to.decimal(value));
    }

    @Override
    public void decimal(String number) {
        record(2L * number.length(), to -> to.decimal(number));
    }

    @Override
    public void bool(boolean value) {
        record(to -> to.bool(value));
    }

    @Override
    public void verbatim(String text) {
        record(2L * text.length(), to -> to.verbatim(text));
    }

    @Override
    public int mark() {
        return calls.size();
    }

    @Override
    public void rewind(int mark) {
        if (mark == 0) {
            drop();
            tooLong = false;
        } else if (mark < calls.size()) {
            calls.subList(mark, calls.size()).clear(); // the memory of the discarded calls still counts
        }
    }
}
