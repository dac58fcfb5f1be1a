package dev.huck.raft.core.entry;

import java.nio.ByteBuffer;

/**
 * The node whose client has sent a command. It precedes a command in the log that was forwarded or may wait, so that this node
 * recognizes it there, even if the leader never answers or the command has timed out.
 *
 * @param store that node's store id
 * @param number unique among the commands that this node has in progress
 */
public record Origin(long store, long number) {
    static final int BYTES = 16;

    void encode(ByteBuffer out) {
        out.putLong(store).putLong(number);
    }

    static Origin decode(ByteBuffer in) {
        return new Origin(in.getLong(), in.getLong());
    }
}
