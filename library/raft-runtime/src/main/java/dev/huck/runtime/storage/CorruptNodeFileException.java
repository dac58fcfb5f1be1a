package dev.huck.runtime.storage;

import java.io.IOException;

/** The file with the node's identity and vote is damaged beyond repair. A node never runs without it. */
public final class CorruptNodeFileException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptNodeFileException(String message) {
        super(message);
    }
}
