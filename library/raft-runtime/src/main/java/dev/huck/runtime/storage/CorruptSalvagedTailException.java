package dev.huck.runtime.storage;

import java.io.IOException;

/** The header of the salvaged tail's file is damaged, so it is no longer known where the damaged log ended. */
public final class CorruptSalvagedTailException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptSalvagedTailException(String message) {
        super(message);
    }
}
