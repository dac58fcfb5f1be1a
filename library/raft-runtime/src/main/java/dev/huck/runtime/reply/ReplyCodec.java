package dev.huck.runtime.reply;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.memory.BudgetReservation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes replies as bytes, to send them from the leader to the node that the client is connected to, and to keep them
 * in the table of client sessions. Each reply is a sequence of encoded calls of {@link Reply}, because only the
 * client's node knows the client's version of RESP. A call that rejects its arguments writes nothing.
 */
public sealed class ReplyCodec implements ReplySink permits OutputRecorder {
    private static final int SIMPLE = 1;
    private static final int ERROR = 2;
    private static final int INTEGER = 3;
    private static final int BULK = 4;
    private static final int NIL = 5;
    private static final int NIL_ARRAY = 6;
    private static final int ARRAY = 7;
    private static final int MAP = 8;
    private static final int SET = 9;
    private static final int DECIMAL = 10;
    private static final int BOOL = 11;
    private static final int VERBATIM = 12;
    private static final int DECIMAL_TEXT = 13;
    private static final int PAIRS = 14;
    private static final int PAIR = 15;
    private static final int ENTRIES = 16;
    private static final int ENTRY = 17;
    private static final int FAILURE = 18;

    /** Only an {@link OutputRecorder} writes this type. */
    private static final int PUSH = 19;

    /**
     * The overhead counted for each call in addition to its bytes, because the node that replays the call keeps an
     * object for it.
     */
    private static final int BYTES_PER_CALL = 64;

    private static final byte[] EMPTY = {};

    /** The reply {@code OK}. All encoders return this one array for it, because nobody changes an encoded reply. */
    static final byte[] OK = {SIMPLE, 0, 0, 0, 2, 'O', 'K'};

    private final boolean marksFailures;
    private final List<byte[]> complete = new ArrayList<>();
    private int completeBytes;

    /** The reply that is being written. */
    private byte[] bytes = EMPTY;

    private int length;
    private long calls;
    /** The number of elements that are still missing from the current reply. */
    private long missingElements = 1;

    /** The error that will replace the current reply; null while the reply is within the limit. */
    private @Nullable String replacementError;

    private boolean isLastReplaced;
    private long maxBytes = Integer.MAX_VALUE;
    private long guaranteedBytes = Integer.MAX_VALUE;
    /** The memory of the reply that is being written; null if no budget limits it. */
    private @Nullable BudgetReservation memory;

    /**
     * Creates an encoder for replies that are stored: errors of the state machine are encoded
     * like errors of the node.
     */
    public ReplyCodec() {
        this(false);
    }

    /**
     * Creates an encoder that can mark the state machine's errors.
     *
     * @param marksFailures whether {@link #replay} can tell the state machine's errors from the node's errors
     */
    public ReplyCodec(boolean marksFailures) {
        this.marksFailures = marksFailures;
    }

    /**
     * Sets the limit beyond which a reply is replaced by an error, as is a reply that does not fit into the heap. The
     * code that writes the reply does not notice, so a command's effect never depends on the limit.
     *
     * @param limitBytes the limit for all replies together until they are taken
     * @param neverReplacedBytes a reply of at most this length is never replaced
     */
    public void limit(long limitBytes, long neverReplacedBytes) {
        // The margin keeps the byte count from overflowing when short replies follow.
        maxBytes = Math.min(limitBytes, Integer.MAX_VALUE - (1 << 24));
        guaranteedBytes = neverReplacedBytes;
    }

    /** Also replaces a reply, unless it is one of the short ones, if a budget of the node has no room for it. */
    public void limit(SharedBudget budget) {
        memory = new BudgetReservation(budget, 0);
    }

    /** Whether the last complete reply was replaced by an error. */
    public boolean isLastReplaced() {
        return isLastReplaced;
    }

    /** Returns the complete replies written since the last call. */
    public List<byte[]> take() {
        List<byte[]> replies = List.copyOf(complete);
        discardFrom(0);
        return replies;
    }

    /**
     * Decodes a reply and repeats its calls on the given {@link Reply}.
     *
     * @throws RuntimeException if the bytes were not written by this class
     */
    public static void replay(byte[] reply, Reply to) {
        ByteBuffer in = ByteBuffer.wrap(reply);
        while (in.hasRemaining()) {
            switch (in.get()) {
                case SIMPLE -> to.simple(text(in));
                case ERROR -> to.error(text(in));
                case FAILURE -> fail(to, text(in));
                case INTEGER -> to.integer(in.getLong());
                case BULK -> {
                    int size = in.getInt();
                    to.bulk(in.array(), in.arrayOffset() + in.position(), size);
                    in.position(in.position() + size);
                }
                case NIL -> to.nil();
                case NIL_ARRAY -> to.nilArray();
                case ARRAY -> to.array(in.getInt());
                case PUSH -> ((ReplySink) to).push(in.getInt());
                case MAP -> to.map(in.getInt());
                case SET -> to.set(in.getInt());
                case PAIRS -> to.pairs(in.getInt());
                case PAIR -> to.pair();
                case ENTRIES -> to.entries(in.getInt());
                case ENTRY -> to.entry();
                case DECIMAL -> to.decimal(in.getDouble());
                case BOOL -> to.bool(in.get() != 0);
                case VERBATIM -> to.verbatim(text(in));
                case DECIMAL_TEXT -> to.decimal(text(in));
                default -> throw new IllegalArgumentException("not part of a reply");
            }
        }
    }

    private static void fail(Reply to, String message) {
        if (to instanceof ReplySink sink) {
            sink.failure(message);
        } else {
            to.error(message);
        }
    }

    /** Whether an encoded reply is an error of the node that begins with the given error code. */
    public static boolean isError(byte[] reply, String code) {
        ByteBuffer in = ByteBuffer.wrap(reply);
        return in.get() == ERROR && text(in).startsWith(code + " ");
    }

    /** Whether an encoded reply is an error with any code. */
    public static boolean isError(byte[] reply) {
        return reply[0] == ERROR;
    }

    /** Returns the message of an encoded error of the node or the state machine; null for any other reply. */
    public static @Nullable String errorOf(byte[] reply) {
        boolean isError = reply.length > 0 && (reply[0] == ERROR || reply[0] == FAILURE);
        return isError ? text(ByteBuffer.wrap(reply).position(1)) : null;
    }

    private static String text(ByteBuffer in) {
        byte[] text = new byte[in.getInt()];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    /**
     * Adds a call to the reply.
     *
     * @param size bytes of its arguments
     * @param announcedElements how many nested elements the call announces
     */
    private void call(int type, long size, int announcedElements, Consumer<ByteBuffer> arguments) {
        long needed = length + 1 + size;
        calls++;
        if (replacementError == null
                && needed > guaranteedBytes
                && completeBytes + needed + BYTES_PER_CALL * calls > maxBytes) {
            replaceWithError(beyondLimit());
        }
        if (replacementError == null && needed > bytes.length) {
            grow(needed);
        }
        if (replacementError == null) {
            arguments.accept(ByteBuffer.wrap(bytes).position(length).put((byte) type));
            length = (int) needed;
        }
        missingElements += announcedElements - 1;
        if (missingElements == 0) {
            endReply();
        }
    }

    private String beyondLimit() {
        return "NOREPLY done, but the reply does not fit into the " + (maxBytes >> 20)
                + " MB that the leader passes to another node for one client at once (an eighth of its heap at most,"
                + " counting 64 bytes for each element): ask for less";
    }

    private void grow(long needed) {
        long capacity = Math.max(needed, Math.min(2L * bytes.length, Math.max(maxBytes, guaranteedBytes)));
        if (memory != null && needed > guaranteedBytes) {
            capacity = Math.max(needed, Math.min(capacity, memory.maxBytes()));
            if (!memory.tryResize(capacity)) {
                replaceWithError(ExactlyOneReplyGuard.NO_MEMORY);
                return;
            }
        }
        resize(capacity, needed);
    }

    private void resize(long capacity, long needed) {
        try {
            bytes = Arrays.copyOf(bytes, Math.toIntExact(capacity));
        } catch (OutOfMemoryError e) {
            if (needed <= guaranteedBytes) {
                throw e;
            }
            replaceWithError(ExactlyOneReplyGuard.TOO_LONG);
        }
    }

    private void replaceWithError(String error) {
        replacementError = error;
        freeBuffer();
    }

    private void freeBuffer() {
        bytes = EMPTY;
        length = 0;
        if (memory != null) {
            memory.resize(0);
        }
    }

    private void endReply() {
        if (replacementError == null && length < bytes.length) {
            resize(length, length);
        }
        addComplete(replacementError == null ? bytes : encoded(replacementError));
    }

    private void addComplete(byte[] reply) {
        isLastReplaced = replacementError != null;
        complete.add(reply);
        completeBytes += reply.length;
        discardFrom(completeBytes);
    }

    /** Encodes an error reply that comes from the node, not from the state machine. */
    public static byte[] encoded(String error) {
        ReplyCodec reply = new ReplyCodec();
        reply.error(error);
        return reply.take().get(0);
    }

    private void text(int type, String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        call(type, 4L + encoded.length, 0, to -> to.putInt(encoded.length).put(encoded));
    }

    @Override
    public void simple(String text) {
        if (calls == 0 && guaranteedBytes >= OK.length && text.equals("OK")) {
            addComplete(OK);
        } else {
            text(SIMPLE, text);
        }
    }

    @Override
    public void error(String message) {
        text(ERROR, message);
    }

    @Override
    public void failure(String message) {
        text(marksFailures ? FAILURE : ERROR, message);
    }

    @Override
    public void integer(long value) {
        call(INTEGER, 8, 0, to -> to.putLong(value));
    }

    @Override
    public void bulk(byte[] from, int offset, int size) {
        Objects.checkFromIndexSize(offset, size, from.length);
        call(BULK, 4L + size, 0, to -> to.putInt(size).put(from, offset, size));
    }

    @Override
    public void nil() {
        call(NIL, 0, 0, to -> {});
    }

    @Override
    public void nilArray() {
        call(NIL_ARRAY, 0, 0, to -> {});
    }

    @Override
    public void array(int size) {
        call(ARRAY, 4, size, to -> to.putInt(size));
    }

    final void encodePush(int size) {
        call(PUSH, 4, size, to -> to.putInt(size));
    }

    /** Returns the last complete reply since {@link #take}; null if there is none. */
    final byte @Nullable [] last() {
        return complete.isEmpty() ? null : complete.get(complete.size() - 1);
    }

    @Override
    public void map(int size) {
        call(MAP, 4, Math.multiplyExact(2, size), to -> to.putInt(size));
    }

    @Override
    public void set(int size) {
        call(SET, 4, size, to -> to.putInt(size));
    }

    @Override
    public void pairs(int size) {
        call(PAIRS, 4, Math.multiplyExact(2, size), to -> to.putInt(size));
    }

    /** A pair marker is not an element itself, so it announces one element to leave the count unchanged. */
    @Override
    public void pair() {
        call(PAIR, 0, 1, to -> {});
    }

    @Override
    public void entries(int size) {
        call(ENTRIES, 4, size, to -> to.putInt(size));
    }

    @Override
    public void entry() {
        call(ENTRY, 0, 2, to -> {});
    }

    @Override
    public void decimal(double value) {
        call(DECIMAL, 8, 0, to -> to.putDouble(value));
    }

    @Override
    public void decimal(String number) {
        text(DECIMAL_TEXT, number);
    }

    @Override
    public void bool(boolean value) {
        call(BOOL, 1, 0, to -> to.put((byte) (value ? 1 : 0)));
    }

    @Override
    public void verbatim(String text) {
        text(VERBATIM, text);
    }

    @Override
    public int mark() {
        return completeBytes;
    }

    @Override
    public void rewind(int mark) {
        discardFrom(mark);
    }

    private void discardFrom(int mark) {
        while (completeBytes > mark) {
            completeBytes -= complete.remove(complete.size() - 1).length;
        }
        freeBuffer();
        calls = 0;
        missingElements = 1;
        replacementError = null;
    }
}
