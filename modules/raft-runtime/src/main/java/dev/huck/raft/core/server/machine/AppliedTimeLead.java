package dev.huck.raft.core.server.machine;

import java.io.DataOutput;
import java.io.IOException;

/** How far replicated time was ahead of the clocks at the last command. A snapshot has it only if it is not 0. */
public final class AppliedTimeLead {
    static final byte FORMAT = 'L';

    private long nanos;

    AppliedTimeLead(long nanos) {
        this.nanos = nanos;
    }

    /** Returns the lead in nanoseconds. */
    public long get() {
        return nanos;
    }

    void set(long lead) {
        nanos = lead;
    }

    static void write(long nanos, DataOutput out) throws IOException {
        if (nanos != 0) {
            out.writeByte(FORMAT);
            out.writeLong(nanos);
        }
    }
}
