package dev.huck.runtime.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** A fake client connection that discards its replies, and measures the bytes written but not yet flushed. */
public class MeteredConnection extends TestConnection {
    /** Counts the unflushed bytes of all connections that share this meter. */
    public static final class UnflushedBytesMeter {
        private long waiting;
        /** The highest number of unflushed bytes at any time. */
        public long peakBytes;

        private void add(long bytes) {
            waiting += bytes;
            peakBytes = Math.max(peakBytes, waiting);
        }
    }

    private static final class MeteredSink extends TextReplySink {
        private final UnflushedBytesMeter meter;
        private long waiting;

        MeteredSink(UnflushedBytesMeter meter) {
            super(false);
            this.meter = meter;
        }

        private void updateMeter() {
            meter.add(text.length() - waiting);
            waiting = text.length();
        }

        @Override
        public void bulk(byte[] bytes, int offset, int length) {
            super.bulk(bytes, offset, length);
            updateMeter();
        }

        @Override
        public void rewind(int mark) {
            assertTrue(mark <= text.length(), "rewound to before bytes that were already flushed");
            super.rewind(mark);
            updateMeter();
        }
    }

    private final MeteredSink sink;

    public MeteredConnection(UnflushedBytesMeter meter) {
        this(new MeteredSink(meter));
    }

    private MeteredConnection(MeteredSink sink) {
        super(sink);
        this.sink = sink;
    }

    @Override
    public void flush() {
        flushes++;
        sink.text.setLength(0);
        sink.updateMeter();
    }
}
