package dev.huck.raft.api.spi;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Data of a {@link TableStore} that was once durable is damaged or missing. The node then gets that data again from the other nodes. */
public class CorruptTableStoreException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * Reports damage.
     *
     * @param message names the file, if it is known, and the damage
     * @param cause the store's own exception; null for none
     */
    public CorruptTableStoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
