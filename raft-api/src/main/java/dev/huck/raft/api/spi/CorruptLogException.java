package dev.huck.raft.api.spi;

import java.io.IOException;

/**
 * A log record that was once durable is damaged or missing. Such records are never returned and never silently dropped.
 */
public class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1;
    private final long index;
    private final long through;

    /**
     * Reports damage to one log entry.
     *
     * @param message names the file, the offset if there is one, the index and the damage
     * @param index index of the entry; 0 if unknown
     */
    public CorruptLogException(String message, long index) {
        this(message, index, index);
    }

    /**
     * Reports damage to consecutive log entries.
     *
     * @param message names the file, the offset if there is one, the index and the damage
     * @param index index of the first entry; 0 if unknown
     * @param through index of the last entry known to be damaged
     */
    public CorruptLogException(String message, long index, long through) {
        super(message);
        this.index = index;
        this.through = through;
    }

    /**
     * The index of the damaged entry, or of the first of several.
     *
     * @return the index; 0 if unknown
     */
    public long index() {
        return index;
    }

    /**
     * The index of the last of several consecutive damaged entries. Reading may continue after this index.
     *
     * @return the index, at least {@link #index}
     */
    public long through() {
        return through;
    }
}
