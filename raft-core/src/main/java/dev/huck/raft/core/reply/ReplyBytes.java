package dev.huck.raft.core.reply;

import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ReplySink;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Encodes replies as bytes, to send them from the leader to the node that the client is connected to, and to keep them
 * in the table of client sessions. Each reply is a sequence of encoded calls of {@link Reply}, because only the
 * client's node knows its version of RESP. A call that refuses its arguments has written nothing.
 */
public final class ReplyBytes implements ReplySink {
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

    private final boolean marksFailures;

    private byte[] bytes = new byte[64];
    private int length;
    /** For each call, where it starts and how many elements it announces. */
    private final List<Integer> starts = new ArrayList<>();

    private final List<Integer> elements = new ArrayList<>();

    /** For replies that are stored, or read by older nodes: a machine's errors are written like the node's own. */
    public ReplyBytes() {
        this(false);
    }

    /**
     * Creates the object.
     *
     * @param marksFailures whether {@link #replay} tells a machine's errors from the node's. Protocol 3 knows that mark
     */
    public ReplyBytes(boolean marksFailures) {
        this.marksFailures = marksFailures;
    }

    /** Returns the complete replies written since the last call. */
    public List<byte[]> take() {
        List<byte[]> replies = new ArrayList<>();
        int from = 0;
        long owed = 1;
        for (int i = 0; i < starts.size(); i++) {
            owed += elements.get(i) - 1;
            if (owed == 0) {
                int to = i + 1 < starts.size() ? starts.get(i + 1) : length;
                replies.add(Arrays.copyOfRange(bytes, from, to));
                from = to;
                owed = 1;
            }
        }
        starts.clear();
        elements.clear();
        length = 0;
        bytes = new byte[64];
        return replies;
    }

    /**
     * Repeats the calls.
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

    /** Whether a reply is an error of the node that begins with a code. */
    public static boolean isError(byte[] reply, String code) {
        ByteBuffer in = ByteBuffer.wrap(reply);
        return in.get() == ERROR && text(in).startsWith(code + " ");
    }

    private static String text(ByteBuffer in) {
        byte[] text = new byte[in.getInt()];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private ByteBuffer call(int type, int more, int owes) {
        int needed = length + 1 + more;
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * bytes.length));
        }
        ByteBuffer out = ByteBuffer.wrap(bytes, length, 1 + more).put((byte) type);
        starts.add(length);
        elements.add(owes);
        length = needed;
        return out;
    }

    private void text(int type, String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        call(type, 4 + encoded.length, 0).putInt(encoded.length).put(encoded);
    }

    @Override
    public void simple(String text) {
        text(SIMPLE, text);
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
        call(INTEGER, 8, 0).putLong(value);
    }

    @Override
    public void bulk(byte[] from, int offset, int size) {
        Objects.checkFromIndexSize(offset, size, from.length);
        call(BULK, 4 + size, 0).putInt(size).put(from, offset, size);
    }

    @Override
    public void nil() {
        call(NIL, 0, 0);
    }

    @Override
    public void nilArray() {
        call(NIL_ARRAY, 0, 0);
    }

    @Override
    public void array(int size) {
        call(ARRAY, 4, size).putInt(size);
    }

    @Override
    public void map(int size) {
        call(MAP, 4, Math.multiplyExact(2, size)).putInt(size);
    }

    @Override
    public void set(int size) {
        call(SET, 4, size).putInt(size);
    }

    @Override
    public void pairs(int size) {
        call(PAIRS, 4, Math.multiplyExact(2, size)).putInt(size);
    }

    /** It owes one element, as it is none itself. */
    @Override
    public void pair() {
        call(PAIR, 0, 1);
    }

    @Override
    public void entries(int size) {
        call(ENTRIES, 4, size).putInt(size);
    }

    @Override
    public void entry() {
        call(ENTRY, 0, 2);
    }

    @Override
    public void decimal(double value) {
        call(DECIMAL, 8, 0).putDouble(value);
    }

    @Override
    public void decimal(String number) {
        text(DECIMAL_TEXT, number);
    }

    @Override
    public void bool(boolean value) {
        call(BOOL, 1, 0).put((byte) (value ? 1 : 0));
    }

    @Override
    public void verbatim(String text) {
        text(VERBATIM, text);
    }

    @Override
    public int mark() {
        return length;
    }

    @Override
    public void rewind(int mark) {
        // A call that ran out of memory may have got into the first list only.
        while (!starts.isEmpty() && starts.get(starts.size() - 1) >= mark) {
            starts.remove(starts.size() - 1);
        }
        elements.subList(starts.size(), elements.size()).clear();
        length = Math.min(length, mark);
    }
}
