package dev.huck.raft.core.reply;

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
    private static final byte[] NOTHING = {};
    private static final long EACH = 64;
    /**
     * Bytes that {@code Operation.OVERHEAD} already accounts for, so that a number or a short line can be recorded even
     * when the memory budget is used up.
     */
    private static final long PAID = 3 * EACH;

    private final List<Consumer<ReplyGuard>> calls = new ArrayList<>();
    private final long room;
    private long bytes;
    private boolean tooLong;

    /**
     * Creates an empty reply.
     *
     * @param room the maximum {@link #cost}
     */
    public RecordedReply(long room) {
        this.room = room;
    }

    /** Returns the reply's approximate memory use, beyond the overhead that its operation already counts. */
    public long cost() {
        return Math.max(0, bytes + EACH * calls.size() - PAID);
    }

    /** Whether the reply was dropped because it was too long. */
    public boolean isTooLong() {
        return tooLong;
    }

    /** Writes the recorded reply. */
    public void replay(ReplyGuard to) {
        calls.forEach(call -> call.accept(to));
    }

    private void keep(long more, Consumer<ReplyGuard> call) {
        bytes += more;
        calls.add(call);
        if (tooLong || cost() > room) {
            tooLong = true;
            drop();
        }
    }

    private void keep(Consumer<ReplyGuard> call) {
        keep(0, call);
    }

    private void drop() {
        calls.clear();
        bytes = 0;
    }

    @Override
    public void simple(String text) {
        keep(2L * text.length(), to -> to.simple(text));
    }

    @Override
    public void error(String message) {
        keep(2L * message.length(), to -> to.refuse(message));
    }

    @Override
    public void failure(String message) {
        keep(2L * message.length(), to -> to.error(message));
    }

    @Override
    public void integer(long value) {
        keep(to -> to.integer(value));
    }

    @Override
    public void bulk(byte[] from, int offset, int length) {
        // Do not copy a value that exceeds the memory limit.
        byte[] copy = length - PAID > room ? NOTHING : Arrays.copyOfRange(from, offset, offset + length);
        keep(length, to -> to.bulk(copy));
    }

    @Override
    public void nil() {
        keep(ReplyGuard::nil);
    }

    @Override
    public void nilArray() {
        keep(ReplyGuard::nilArray);
    }

    @Override
    public void array(int size) {
        keep(to -> to.array(size));
    }

    @Override
    public void map(int size) {
        keep(to -> to.map(size));
    }

    @Override
    public void set(int size) {
        keep(to -> to.set(size));
    }

    @Override
    public void pairs(int size) {
        keep(to -> to.pairs(size));
    }

    @Override
    public void pair() {
        keep(ReplyGuard::pair);
    }

    @Override
    public void entries(int size) {
        keep(to -> to.entries(size));
    }

    @Override
    public void entry() {
        keep(ReplyGuard::entry);
    }

    @Override
    public void decimal(double value) {
        keep(to -> to.decimal(value));
    }

    @Override
    public void decimal(String number) {
        keep(2L * number.length(), to -> to.decimal(number));
    }

    @Override
    public void bool(boolean value) {
        keep(to -> to.bool(value));
    }

    @Override
    public void verbatim(String text) {
        keep(2L * text.length(), to -> to.verbatim(text));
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
