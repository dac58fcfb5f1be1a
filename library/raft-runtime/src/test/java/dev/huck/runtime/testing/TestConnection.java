package dev.huck.runtime.testing;

import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import java.util.concurrent.Executor;

/** A fake client connection that records the replies that it was sent. */
public class TestConnection implements ClientConnection {
    private final TextReplySink sink;
    private final StringBuilder received = new StringBuilder();
    public boolean reading = true;
    /** Whether the client reads its replies. */
    public boolean writable = true;

    public boolean closed;
    public int flushes;
    /** A task that runs once, during the next flush. */
    public Runnable duringFlush = () -> {};

    /** Runs the tasks that are due once the replies have left the process. */
    public Executor sending = Runnable::run;

    public TestConnection(boolean resp3) {
        this(new TextReplySink(resp3));
    }

    public TestConnection(TextReplySink sink) {
        this.sink = sink;
    }

    /** Returns the replies that have arrived since the last call. */
    public String received() {
        String text = received.toString();
        received.setLength(0);
        return text;
    }

    @Override
    public String remote() {
        return "test";
    }

    @Override
    public ReplySink replies() {
        return sink;
    }

    @Override
    public void whenSent(Runnable task) {
        sending.execute(task);
    }

    @Override
    public void flush() {
        flushes++;
        Runnable once = duringFlush;
        duringFlush = () -> {};
        once.run();
        if (closed) {
            return; // A closed connection sends nothing more; only replies flushed earlier have been sent.
        }
        received.append(received.isEmpty() || sink.text.isEmpty() ? "" : " ").append(sink.text);
        sink.text.setLength(0);
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void setReading(boolean read) {
        reading = read;
    }

    @Override
    public void close() {
        closed = true;
    }
}
