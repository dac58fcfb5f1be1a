package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an import, which is replicated with the data and included in snapshots.
 *
 * @param run the ID of the import run whose steps are accepted; empty if no import is in progress
 * @param step the number of the last applied step
 * @param note the text that the importer sent with the last applied step
 * @param failure the reason why further steps are refused; empty if no step has failed
 * @param last the most recent fragment of the next step; null if no fragment has arrived
 */
public record RedisImportProgress(
        String run,
        long step,
        String note,
        String failure,
        @Nullable StepFragment last) {
    static final RedisImportProgress NONE = new RedisImportProgress("", 0, "", "", null);

    /** In a snapshot, takes the place of the step's number, which then follows a {@link StandbyCopy}. */
    private static final long HAS_COPY = -1;

    /**
     * A fragment of an import step, linked to the previous fragment. The class is not a record, because the generated
     * methods would recurse through the whole chain.
     */
    public static final class StepFragment {
        private final @Nullable StepFragment before;
        private final byte[] bytes;
        private final int end;

        private StepFragment(@Nullable StepFragment before, byte[] bytes) {
            this.before = before;
            this.bytes = bytes;
            end = (before == null ? 0 : before.end) + bytes.length;
        }
    }

    public boolean isActive() {
        return !run.isEmpty();
    }

    /**
     * Returns the Unix time in milliseconds up to which all writes of the source are applied; 0 if the note does not say. A note has
     * four words for each stream of a Huck cluster, of which the last is that time.
     */
    long sourceMillis() {
        return Stream.of(note.split(",", -1))
                .mapToLong(position -> position.matches("(\\S+ ){3}\\d{1,18}")
                        ? Long.parseLong(position.substring(position.lastIndexOf(' ') + 1))
                        : 0)
                .min()
                .orElse(0);
    }

    /** Returns a copy with the given run ID and without the fragments of an incomplete step. */
    RedisImportProgress withRun(String other) {
        return new RedisImportProgress(other, step, note, failure, null);
    }

    RedisImportProgress withoutNote() {
        return new RedisImportProgress(run, step, "", failure, last);
    }

    RedisImportProgress withFragment(byte[] piece, boolean isFirst) {
        return new RedisImportProgress(run, step, note, failure, new StepFragment(isFirst ? null : last, piece));
    }

    RedisImportProgress next(String newNote) {
        return new RedisImportProgress(run, step + 1, newNote, "", null);
    }

    RedisImportProgress failed(String reason) {
        return new RedisImportProgress(run, step, note, reason, null);
    }

    /** Returns the number of bytes of the next step that have arrived. */
    int received() {
        return last == null ? 0 : last.end;
    }

    byte[] joined() {
        ByteBuffer all = ByteBuffer.allocate(received());
        for (StepFragment piece = last; piece != null; piece = piece.before) {
            all.put(piece.end - piece.bytes.length, piece.bytes);
        }
        return all.array();
    }

    /**
     * Writes the snapshot section that follows the scripts. The section is omitted unless an import is in progress or
     * another section follows.
     *
     * @param copy the captured {@link StandbyCopy}; null for none
     */
    public void write(DataOutput out, @Nullable Snapshot copy, boolean hasLaterSection) throws IOException {
        if (isActive() || hasLaterSection) {
            out.writeUTF(run);
            if (copy != null) {
                out.writeLong(HAS_COPY);
                copy.writeTo(out);
            }
            out.writeLong(step);
            out.writeUTF(note);
            out.writeUTF(failure);
            out.writeInt(received());
            out.write(joined());
        }
    }

    /** Only the fact of a failure is compared, because releases word it differently. */
    void addTo(StateChecksum checksum) throws IOException {
        checksum.part("import").addBytesOf(out -> {
            out.writeUTF(run);
            out.writeLong(step);
            out.writeUTF(note);
            out.writeBoolean(failure.isEmpty());
            Deque<byte[]> pieces = new ArrayDeque<>();
            for (StepFragment piece = last; piece != null; piece = piece.before) {
                pieces.push(piece.bytes);
            }
            for (byte[] piece : pieces) {
                out.write(piece);
            }
        });
    }

    static RedisImportProgress read(DataInput in, StandbyCopy copy) throws IOException {
        String run;
        try {
            run = in.readUTF();
        } catch (EOFException e) {
            return NONE;
        }
        long step = in.readLong();
        if (step == HAS_COPY) {
            copy.restore(in);
            step = in.readLong();
        }
        RedisImportProgress progress = new RedisImportProgress(run, step, in.readUTF(), in.readUTF(), null);
        for (int left = in.readInt(); left > 0; ) {
            byte[] piece = new byte[Math.min(left, 1 << 20)];
            in.readFully(piece);
            progress = progress.withFragment(piece, false);
            left -= piece.length;
        }
        return progress;
    }
}
