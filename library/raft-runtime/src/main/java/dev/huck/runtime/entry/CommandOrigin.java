package dev.huck.runtime.entry;

import java.nio.ByteBuffer;

/**
 * Identifies the node that received a command from a client. The origin precedes a forwarded or blocking command in the
 * log, so that the node recognizes the command there, even if the leader never replies or the command has timed out.
 *
 * @param store that node's store id
 * @param number unique among the commands that this node has in progress
 */
public record CommandOrigin(long store, long number) {
    static final int BYTES = 16;

    void encode(ByteBuffer out) {
        out.putLong(store).putLong(number);
    }

    static CommandOrigin decode(ByteBuffer in) {
        return new CommandOrigin(in.getLong(), in.getLong());
    }
}
