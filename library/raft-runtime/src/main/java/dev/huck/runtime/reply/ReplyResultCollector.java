package dev.huck.runtime.reply;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sink that turns replies into {@link Result}s. Replies are stored flat, so that they can be rewound, and converted
 * when they are taken.
 */
public final class ReplyResultCollector implements ReplySink {
    private static final int BYTES_PER_ITEM = 32;

    /** The results written so far, and {@link AggregateHeader}s followed by their elements. */
    private final List<Object> written = new ArrayList<>();

    /** For each item, the total bytes up to and including it. */
    private int[] bytes = new int[1];

    private int at;

    private final long maxReplyBytes;
    // The current reply: its position, its size, and the number of its elements that are still missing.
    private int start;
    private long replyBytes;
    private long missingElements;
    private @Nullable String lastError;

    public ReplyResultCollector() {
        this(Long.MAX_VALUE);
    }

    /** @param maxReplyBytes the size beyond which a reply is replaced by an error */
    public ReplyResultCollector(long maxReplyBytes) {
        this.maxReplyBytes = maxReplyBytes;
    }

    private record AggregateHeader(int elements) {}

    private record StateMachineError(Result.Error error) {}

    /**
     * Returns the replies written since the last call.
     *
     * @return complete replies, in order
     */
    public List<Answer> take() {
        List<Answer> results = new ArrayList<>(written.size());
        at = 0;
        while (at < written.size()) {
            boolean failure = written.get(at) instanceof StateMachineError;
            Answer answer = Answer.of(next());
            results.add(failure ? new Answer(answer.result(), Answer.Outcome.ANSWERED) : answer);
        }
        written.clear();
        missingElements = 0;
        return results;
    }

    private Result next() {
        Object item = written.get(at++);
        if (item instanceof Result result) {
            return result;
        }
        if (item instanceof StateMachineError failure) {
            return failure.error;
        }
        List<Result> elements = new ArrayList<>();
        for (int missing = ((AggregateHeader) item).elements; missing > 0; missing--) {
            elements.add(next());
        }
        return new Result.Array(elements);
    }

    @Override
    public void simple(String text) {
        add(new Result.Simple(text), 2 * text.length());
    }

    @Override
    public void error(String message) {
        add(new Result.Error(message), 2 * message.length());
    }

    @Override
    public void failure(String message) {
        add(new StateMachineError(new Result.Error(message)), 2 * message.length());
    }

    @Override
    public void integer(long value) {
        add(new Result.Int(value), 0);
    }

    @Override
    public void bulk(byte[] from, int offset, int length) {
        add(new Result.Bulk(Arrays.copyOfRange(from, offset, offset + length)), length);
    }

    @Override
    public void nil() {
        add(new Result.Nil(), 0);
    }

    @Override
    public void nilArray() {
        add(new Result.Nil(), 0);
    }

    @Override
    public void array(int size) {
        add(new AggregateHeader(size), 0);
    }

    @Override
    public void map(int size) {
        add(new AggregateHeader(Math.multiplyExact(2, size)), 0);
    }

    @Override
    public void set(int size) {
        add(new AggregateHeader(size), 0);
    }

    @Override
    public void decimal(double value) {
        add(new Result.Decimal(value), 0);
    }

    @Override
    public void bool(boolean value) {
        add(new Result.Bool(value), 0);
    }

    @Override
    public void verbatim(String text) {
        bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    private void add(Object item, int length) {
        if (missingElements == 0) {
            start = written.size();
            replyBytes = 0;
            lastError = item instanceof StateMachineError failure
                    ? failure.error.message()
                    : item instanceof Result.Error error ? error.message() : null;
        }
        missingElements =
                Math.max(1, missingElements) - 1 + (item instanceof AggregateHeader header ? header.elements : 0);
        replyBytes += BYTES_PER_ITEM + (long) length;
        if (replyBytes <= maxReplyBytes) {
            store(item, length);
            return;
        }
        written.subList(start, written.size()).clear();
        if (missingElements == 0) {
            store(new Result.Error(ExactlyOneReplyGuard.TOO_LONG), 0);
        }
    }

    @Override
    public @Nullable String lastError() {
        return lastError;
    }

    @Override
    public boolean isLastCut() {
        return replyBytes > maxReplyBytes;
    }

    /**
     * Rewind marks need only approximate sizes. The sum saturates, so two marks could only coincide beyond two
     * gigabytes.
     */
    private void store(Object item, int length) {
        if (written.size() == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length);
        }
        bytes[written.size()] = (int) Math.min(Integer.MAX_VALUE, (long) mark() + BYTES_PER_ITEM + length);
        written.add(item);
    }

    @Override
    public int mark() {
        return written.isEmpty() ? 0 : bytes[written.size() - 1];
    }

    @Override
    public void rewind(int mark) {
        missingElements = 0;
        while (mark() > mark) {
            written.remove(written.size() - 1);
        }
    }
}
