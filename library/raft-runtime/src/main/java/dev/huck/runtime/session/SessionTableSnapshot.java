package dev.huck.runtime.session;

import dev.huck.runtime.entry.SessionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A copy of the session table, which a snapshot stores before the application's state. The format is: format version (1
 * byte), number of sessions (4), then each session, least recently used first. A session is: id (8), time of last use
 * (8), last sequence number (8), number of stored replies (4), and each reply's length (4) and bytes. The snapshot's
 * blocks provide the checksums.
 */
public record SessionTableSnapshot(List<SavedSession> rows) {
    private static final byte FORMAT = 1;

    /** The format in which a session's owner (8) follows its id. Used only if a session has an owner. */
    private static final byte FORMAT_WITH_OWNERS = 'O';

    /**
     * The stored form of one session.
     *
     * @param owner see {@link SessionId#user}
     * @param usedAt the replicated time of the session's last command
     * @param last the sequence number of the session's last command
     * @param replies the stored replies, in order, ending with the reply to the last command
     */
    public record SavedSession(long id, long owner, long usedAt, long last, List<byte[]> replies) {}

    /** Writes the sessions in the snapshot format. */
    public void writeTo(DataOutput out) throws IOException {
        boolean hasOwners = rows.stream().anyMatch(row -> row.owner != SessionId.NO_USER);
        out.writeByte(hasOwners ? FORMAT_WITH_OWNERS : FORMAT);
        out.writeInt(rows.size());
        for (SavedSession row : rows) {
            out.writeLong(row.id);
            if (hasOwners) {
                out.writeLong(row.owner);
            }
            out.writeLong(row.usedAt);
            out.writeLong(row.last);
            out.writeInt(row.replies.size());
            for (byte[] reply : row.replies) {
                out.writeInt(reply.length);
                out.write(reply);
            }
        }
    }

    static SessionTableSnapshot read(byte format, DataInput in) throws IOException {
        if (format != FORMAT && format != FORMAT_WITH_OWNERS) {
            throw new IOException("client sessions have format " + format + ", written by a newer version of Huck");
        }
        List<SavedSession> rows = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            long id = in.readLong();
            long owner = format == FORMAT ? SessionId.NO_USER : in.readLong();
            long usedAt = in.readLong();
            long last = in.readLong();
            List<byte[]> replies = new ArrayList<>();
            for (int more = in.readInt(); more > 0; more--) {
                byte[] reply = new byte[in.readInt()];
                in.readFully(reply);
                replies.add(reply);
            }
            rows.add(new SavedSession(id, owner, usedAt, last, replies));
        }
        return new SessionTableSnapshot(rows);
    }
}
