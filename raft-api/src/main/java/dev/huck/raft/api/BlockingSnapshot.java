package dev.huck.raft.api;

import java.io.DataOutput;
import java.io.IOException;

/**
 * Marks a snapshot as one that is written on the state machine's thread. Also holds the constant for disabled
 * snapshots.
 */
record BlockingSnapshot(Snapshot writer) implements Snapshot {
    static final Snapshot DISABLED = new Snapshot() {
        @Override
        public void writeTo(DataOutput out) throws IOException {
            throw new IOException("snapshots are disabled");
        }

        @Override
        public boolean isDisabled() {
            return true;
        }
    };

    @Override
    public void writeTo(DataOutput out) throws IOException {
        writer.writeTo(out);
    }

    @Override
    public void discard() {
        writer.discard();
    }

    @Override
    public boolean isBlocking() {
        return true;
    }
}
