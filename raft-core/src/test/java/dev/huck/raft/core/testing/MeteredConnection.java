package dev.huck.raft.core.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** A fake client connection that discards its replies, and measures the bytes written but not yet flushed. */
public class MeteredConnection extends TestConnection {
    /** Counts the unflushed bytes of all connections that share this meter. */
    public static final class Meter {
        private long waiting;
        /** The highest number of unflushed bytes at any time. */
        public long most;

        private void add(long bytes) {
            waiting += bytes;
            most = Math.max(most, waiting);
        }
    }

    private static final class Sink extends TextSink {
        private final Meter meter;
        private long waiting;

        Sink(Meter meter) {
            super(false);
            this.meter = meter;
        }

        private void look() {
            meter.add(text.length() - waiting);
            waiting = text.length();
        }

        @Override
        public void bulk(byte[] bytes, int offset, int length) {
            super.bulk(bytes, offset, length);
            look();
        }

        @Override
        public void rewind(int mark) {
            assertTrue(mark <= text.length(), "rewound to before bytes that were already flushed");
            super.rewind(mark);
            look();
        }
    }

    private final Sink sink;

    public MeteredConnection(Meter meter) {
        this(new Sink(meter));
    }

    private MeteredConnection(Sink sink) {
        super(sink);
        this.sink = sink;
    }

    @Override
    public void flush() {
        flushes++;
        sink.text.setLength(0);
        sink.look();
    }
}
