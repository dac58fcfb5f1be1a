package dev.huck.runtime.disk;

import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** A Java Flight Recorder event that reports a slow sync of the log. */
@Name("huck.SlowSync")
@Label("Slow sync of the log")
@Category("Huck")
@StackTrace(false)
public final class SlowSyncJfrEvent extends Event {
    private static final long SLOW_NANOS = 100_000_000;

    @Label("Took")
    @Timespan
    long nanos;

    private SlowSyncJfrEvent() {}

    /** Emits the event if the sync was slow and Flight Recorder is running. */
    public static void record(long nanos) {
        if (nanos >= SLOW_NANOS && FlightRecorder.isInitialized()) {
            SlowSyncJfrEvent event = new SlowSyncJfrEvent();
            event.nanos = nanos;
            event.commit();
        }
    }
}
