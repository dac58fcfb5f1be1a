package dev.huck.server;

import dev.huck.common.DroppedLogLines;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;

/**
 * Replaces {@code System.out} and {@code System.err} by streams that never block, so that a full pipe or a hanging file
 * stops no thread of the node. That covers the log, stack traces, and whatever a state machine or a library prints.
 */
final class StandardStreams {
    private static final int ERR_BUFFER_BYTES = 1 << 20;
    private static final int OUT_BUFFER_BYTES = 1 << 18;
    /** How long the end of the process waits for the readers, in all. */
    private static final long EXIT_WAIT_MILLIS = 5_000;

    private static volatile NonBlockingOutputStream[] streams = {};
    private static long exitWaitLeftMillis = EXIT_WAIT_MILLIS;
    private static volatile boolean hasNodeStopped;

    private StandardStreams() {}

    static void install() {
        NonBlockingOutputStream err = start("stderr", System.err, ERR_BUFFER_BYTES);
        NonBlockingOutputStream out = start("stdout", System.out, OUT_BUFFER_BYTES);
        streams = new NonBlockingOutputStream[] {err, out};
        System.setErr(printStream("stderr", err));
        System.setOut(printStream("stdout", out));
        // This also links the code, which would fail later if the heap is full.
        awaitWritten(1);
        // The hook covers a signal or an uncaught exception during the start.
        Runtime.getRuntime().addShutdownHook(new Thread(StandardStreams::awaitLastLines, "huck-flush"));
    }

    /** Waits until the readers have all lines, but at most for the given time. Returns the time that is left. */
    static long awaitWritten(long millis) {
        long left = millis;
        long began = System.nanoTime();
        for (NonBlockingOutputStream stream : streams) {
            stream.awaitWritten(left);
            left = millis - (System.nanoTime() - began) / 1_000_000;
        }
        return left;
    }

    /**
     * Waits for the last lines, after the node has stopped. From now on every write waits too, so that the lines of a
     * program's own shutdown hooks arrive.
     */
    static void flushBeforeExit() {
        hasNodeStopped = true;
        awaitLastLines();
    }

    private static synchronized void awaitLastLines() {
        exitWaitLeftMillis = awaitWritten(exitWaitLeftMillis);
    }

    private static NonBlockingOutputStream start(String name, PrintStream target, int capacity) {
        Charset charset = charset(name);
        return NonBlockingOutputStream.start(
                "huck-" + name,
                target,
                capacity,
                DroppedLogLines.COUNT,
                count -> RedisLogLayout.warning("dropped " + count + " lines here, because " + name + " was not read")
                        .getBytes(charset));
    }

    private static PrintStream printStream(String name, OutputStream buffer) {
        OutputStream flushing = new FilterOutputStream(buffer) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                buffer.write(bytes, offset, length);
            }

            @Override
            public void flush() {
                if (hasNodeStopped) {
                    awaitLastLines();
                }
            }
        };
        return new PrintStream(flushing, true, charset(name));
    }

    /** Returns the charset that the JVM has chosen for a stream. Java 17 can't tell the charset of a stream itself. */
    private static Charset charset(String name) {
        for (String property : List.of(name + ".encoding", "sun." + name + ".encoding")) {
            String encoding = System.getProperty(property);
            if (encoding != null && Charset.isSupported(encoding)) {
                return Charset.forName(encoding);
            }
        }
        return Charset.defaultCharset();
    }
}
