package dev.huck.runtime.snapshot.file;

import java.io.IOException;

/** A snapshot file is damaged; the message names it and the damage. The previous snapshot may still be intact. */
public final class CorruptSnapshotException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptSnapshotException(String name, String wrong) {
        super("snapshot file " + name + " is damaged: " + wrong);
    }
}
