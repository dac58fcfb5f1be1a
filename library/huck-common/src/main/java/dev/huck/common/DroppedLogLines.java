package dev.huck.common;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the lines that a server has dropped because nobody read its output. The engine reports the count. */
public final class DroppedLogLines {
    /** The count for the whole process. */
    public static final AtomicLong COUNT = new AtomicLong();

    private DroppedLogLines() {}
}
