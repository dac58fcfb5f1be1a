package dev.huck.example.clone.rdb;

import java.io.IOException;

/** Reports RDB data that is corrupt or unsupported, so that reading it again would not help. */
public final class RdbException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isDamage;

    private RdbException(String message, boolean isDamage) {
        super(message);
        this.isDamage = isDamage;
    }

    /** Returns an exception for bytes that no Redis server would write. */
    public static RdbException damaged(String what) {
        return new RdbException("it is damaged: " + what, true);
    }

    /** Returns an exception for data that may be valid but that the clone does not support. */
    public static RdbException unsupported(String what) {
        return new RdbException("Huck can't keep " + what, false);
    }

    /** Returns a copy of this exception whose message includes the location of the error. */
    RdbException at(String place) {
        return new RdbException(getMessage() + " (" + place + ")", isDamage);
    }

    /** Whether the data is corrupt, as opposed to unsupported. */
    public boolean isDamage() {
        return isDamage;
    }
}
