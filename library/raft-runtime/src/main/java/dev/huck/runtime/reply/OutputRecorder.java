package dev.huck.runtime.reply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the replies and pushed messages of one group for a client whose connection uses several groups. Used by the thread
 * that currently may write replies.
 */
public final class OutputRecorder extends ReplyCodec {
    /** A reply of at most this length is never replaced by an error, even if the heap is full. */
    private static final int SHORT_REPLY_BYTES = 64 << 10;

    /** Takes the place of {@link #SHORT_REPLY_BYTES} while the client's waiting replies exceed the node's budget. */
    private static final int TINY_REPLY_BYTES = 1 << 10;

    private List<RecordedOutput> outputs = new ArrayList<>();

    /** The bytes of {@link #outputs}, which precede the bytes that the superclass holds. */
    private int collectedBytes;

    private long answers;
    private int neverReplacedBytes = SHORT_REPLY_BYTES;

    public OutputRecorder() {
        super(true);
        limit(Long.MAX_VALUE, SHORT_REPLY_BYTES);
    }

    /** Sets whether the client has so much output waiting that even its short replies must fit into the budget. */
    public void setOverBudget(boolean isOver) {
        neverReplacedBytes = isOver ? TINY_REPLY_BYTES : SHORT_REPLY_BYTES;
        limit(Long.MAX_VALUE, neverReplacedBytes);
    }

    /** Records what the writer writes as messages that answer no command. */
    public void push(Runnable writer) {
        collect(RecordedOutput.Type.REPLY);
        limit(Long.MAX_VALUE, Integer.MAX_VALUE); // An error can't take the place of a message.
        writer.run();
        limit(Long.MAX_VALUE, neverReplacedBytes);
        collect(RecordedOutput.Type.PUSH);
    }

    /** Adds an output after all that has been written. */
    public void add(RecordedOutput output) {
        collect(RecordedOutput.Type.REPLY);
        append(output);
    }

    /** Adds an empty reply if the command with this number, counted from 1, has written no reply. */
    public void endCommand(long number) {
        collect(RecordedOutput.Type.REPLY);
        if (answers < number) {
            append(RecordedOutput.EMPTY);
        }
    }

    /** Returns the outputs since the last call. */
    public List<RecordedOutput> takeOutputs() {
        collect(RecordedOutput.Type.REPLY);
        List<RecordedOutput> taken = outputs;
        outputs = new ArrayList<>();
        collectedBytes = 0;
        return taken;
    }

    private void collect(RecordedOutput.Type type) {
        for (byte[] bytes : take()) {
            boolean isOk = type == RecordedOutput.Type.REPLY && Arrays.equals(bytes, OK);
            append(isOk ? RecordedOutput.OK : new RecordedOutput(type, bytes));
        }
    }

    private void append(RecordedOutput output) {
        outputs.add(output);
        collectedBytes += output.bytes().length;
        answers += output.isAnswer() ? 1 : 0;
    }

    @Override
    public void push(int size) {
        encodePush(size);
    }

    @Override
    public int mark() {
        return collectedBytes + super.mark();
    }

    @Override
    public void rewind(int mark) {
        super.rewind(Math.max(0, mark - collectedBytes));
    }

    @Override
    public boolean isLastCut() {
        return isLastReplaced();
    }

    @Override
    public @Nullable String lastError() {
        byte[] last = last();
        return last == null ? null : errorOf(last);
    }
}
