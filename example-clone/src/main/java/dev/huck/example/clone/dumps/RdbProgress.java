package dev.huck.example.clone.dumps;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * How far an import has got. It is replicated with the data, and a part of snapshots.
 *
 * @param run the one whose steps are taken; empty if there is no import
 * @param step the number of the last that was applied
 * @param note what came with that one
 * @param failure why no more are taken; empty if they are
 * @param last the newest piece of the next step, if that has begun to arrive
 */
public record RdbProgress(String run, long step, String note, String failure, @Nullable Piece last) {
    static final RdbProgress NONE = new RdbProgress("", 0, "", "", null);

    /** Bytes of a step, up to an offset. Not a record, whose methods would recurse through all that came before. */
    public static final class Piece {
        private final @Nullable Piece before;
        private final byte[] bytes;
        private final int end;

        private Piece(@Nullable Piece before, byte[] bytes) {
            this.before = before;
            this.bytes = bytes;
            end = (before == null ? 0 : before.end) + bytes.length;
        }
    }

    public boolean isOn() {
        return !run.isEmpty();
    }

    /** The same for a run, without pieces. */
    RdbProgress of(String other) {
        return new RdbProgress(other, step, note, failure, null);
    }

    RdbProgress with(byte[] piece, boolean isFirst) {
        return new RdbProgress(run, step, note, failure, new Piece(isFirst ? null : last, piece));
    }

    RdbProgress next(String newNote) {
        return new RdbProgress(run, step + 1, newNote, "", null);
    }

    RdbProgress failed(String reason) {
        return new RdbProgress(run, step, note, reason, null);
    }

    /** How many bytes of the next step there are. */
    int received() {
        return last == null ? 0 : last.end;
    }

    byte[] joined() {
        ByteBuffer all = ByteBuffer.allocate(received());
        for (Piece piece = last; piece != null; piece = piece.before) {
            all.put(piece.end - piece.bytes.length, piece.bytes);
        }
        return all.array();
    }

    /** After the scripts in a snapshot, and only during an import or if something follows. */
    public void write(DataOutput out, boolean isFollowed) throws IOException {
        if (isOn() || isFollowed) {
            out.writeUTF(run);
            out.writeLong(step);
            out.writeUTF(note);
            out.writeUTF(failure);
            out.writeInt(received());
            out.write(joined());
        }
    }

    static RdbProgress read(DataInput in) throws IOException {
        String run;
        try {
            run = in.readUTF();
        } catch (EOFException e) {
            return NONE;
        }
        RdbProgress progress = new RdbProgress(run, in.readLong(), in.readUTF(), in.readUTF(), null);
        for (int left = in.readInt(); left > 0; ) {
            byte[] piece = new byte[Math.min(left, 1 << 20)];
            in.readFully(piece);
            progress = progress.with(piece, false);
            left -= piece.length;
        }
        return progress;
    }
}
