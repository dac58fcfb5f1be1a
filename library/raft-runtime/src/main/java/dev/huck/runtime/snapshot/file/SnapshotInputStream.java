package dev.huck.runtime.snapshot.file;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.storage.FileReads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the checksummed blocks that {@link SnapshotOutputStream} wrote. Returns no byte before its block's checksum has been
 * verified.
 */
final class SnapshotInputStream extends InputStream {
    private final String name;
    private final long length;
    private final SnapshotHeader header;
    private final CRC32C checksum = new CRC32C();
    private final byte[] block =
            new byte[SnapshotOutputStream.LENGTH + SnapshotOutputStream.BLOCK + SnapshotOutputStream.CHECKSUM];
    private Disk.File file;
    private LongConsumer progress = offset -> {};
    private long position;
    private int next;
    private int end;
    private boolean finished;
    private @Nullable CorruptSnapshotException damage;

    /**
     * Opens a stream over the whole snapshot file, and reads its header.
     *
     * @param name its name, for error messages
     */
    SnapshotInputStream(Disk.File file, String name) throws IOException {
        this(file, name, file.length());
    }

    /**
     * Opens a stream over a snapshot of the given length, and reads its header.
     *
     * @param name its name, for error messages
     * @param length where the snapshot has to end
     */
    SnapshotInputStream(Disk.File file, String name, long length) throws IOException {
        this.file = file;
        this.name = name;
        this.length = length;
        byte[] encoded = SnapshotHeader.read(file, name);
        this.header = SnapshotHeader.decode(encoded, name);
        checksum.update(encoded, 0, encoded.length);
        position = encoded.length;
    }

    SnapshotHeader header() {
        return header;
    }

    @Override
    public int read() throws IOException {
        return hasByte() ? block[next++] & 0xff : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        if (length == 0) {
            return 0;
        }
        if (!hasByte()) {
            return -1;
        }
        int part = Math.min(length, end - next);
        System.arraycopy(block, next, bytes, offset, part);
        next += part;
        return part;
    }

    /** Reads to the end of the file, to verify the checksums of the blocks that the caller did not read. */
    void verifyRest() throws IOException {
        while (hasByte()) {
            next = end;
        }
    }

    /**
     * Verifies the next blocks that certainly end before an offset, so the file may still be incomplete beyond it. At
     * the snapshot's length or beyond, verifies the rest.
     *
     * @param open the file, which may have been opened again since the last call
     * @return whether the whole snapshot is verified
     */
    boolean verifyBefore(Disk.File open, long offset) throws IOException {
        file = open;
        while ((offset >= length || position + block.length <= offset) && hasByte()) {
            next = end;
        }
        return finished;
    }

    /** Returns the offset up to which the file is verified. */
    long verifiedBytes() {
        return position;
    }

    /** Sets the listener that receives the file offset after each block. */
    void onProgress(LongConsumer listener) {
        progress = listener;
    }

    /** Rethrows the exception for damage that was found earlier, in case the reading code swallowed it. */
    void throwDamage() throws CorruptSnapshotException {
        if (damage != null) {
            throw damage;
        }
    }

    private boolean hasByte() throws IOException {
        throwDamage();
        if (next == end && !finished) {
            readBlock();
        }
        return next < end;
    }

    private void readBlock() throws IOException {
        long at = position;
        if (!FileReads.tryReadFully(file, at, block, 0, SnapshotOutputStream.LENGTH)) {
            throw damaged("truncated at offset " + at);
        }
        ByteBuffer bytes = ByteBuffer.wrap(block);
        int content = bytes.getInt(0);
        if (content < 0 || content > SnapshotOutputStream.BLOCK) {
            throw damaged("invalid length of a block: " + content + " bytes at offset " + at);
        }
        int covered = SnapshotOutputStream.LENGTH + content;
        int rest = content + SnapshotOutputStream.CHECKSUM;
        if (!FileReads.tryReadFully(file, at + SnapshotOutputStream.LENGTH, block, SnapshotOutputStream.LENGTH, rest)) {
            throw damaged("truncated in the block at offset " + at);
        }
        checksum.update(block, 0, covered);
        if (bytes.getInt(covered) != (int) checksum.getValue()) {
            throw damaged("wrong checksum of the block at offset " + at);
        }
        position = at + covered + SnapshotOutputStream.CHECKSUM;
        if (content == 0) {
            finished = true;
            if (position != length) {
                throw damaged((length - position) + " bytes after its end at offset " + position);
            }
        }
        next = SnapshotOutputStream.LENGTH;
        end = covered;
        progress.accept(position);
    }

    private CorruptSnapshotException damaged(String wrong) {
        CorruptSnapshotException found = new CorruptSnapshotException(name, wrong);
        damage = found;
        return found;
    }
}
