package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The captured databases and function libraries that go into an RDB file. Any one thread may use and close it.
 *
 * @param completeUpToMillis see {@link ReplicationStream#completeUpToMillis}
 */
record CapturedDump(Database.CapturedDatabases data, List<byte[]> libraries, long completeUpToMillis)
        implements AutoCloseable {
    RdbFormat oldestFormat() {
        return RdbValueWriter.oldestFormat(data);
    }

    /** Sends the parts that the client has asked for. The dump's length must be sent first, so the dump is generated twice. */
    void send(RdbFormat format, FollowerHandshake wanted, RdbDownloadStream download) throws IOException {
        long[] length = {0};
        OutputStream counter = new OutputStream() {
            @Override
            public void write(int one) {
                length[0]++;
            }

            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                length[0] += count;
                download.keepAlive();
            }
        };
        try {
            write(format, wanted, counter);
            OutputStream out = new BufferedOutputStream(download, RdbDownloadStream.CHUNK_BYTES);
            out.write(("$" + length[0] + "\r\n").getBytes(StandardCharsets.US_ASCII));
            write(format, wanted, out);
            out.flush();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    private void write(RdbFormat format, FollowerHandshake wanted, OutputStream bytes) {
        RdbFile.RdbFileWriter file = new RdbFile.RdbFileWriter(bytes, format);
        if (completeUpToMillis != 0 && wanted.wantsChanges()) {
            file.auxField(RdbFile.COMPLETE_UP_TO, Long.toString(completeUpToMillis));
        }
        if (wanted.wantsFunctions()) {
            libraries.forEach(file::library);
        }
        if (wanted.wantsKeys()) {
            writeKeys(format, file);
        }
        file.finish();
    }

    void writeKeys(RdbFormat format, RdbFile.RdbFileWriter file) {
        data.databases()
                .forEach((number, contents) -> contents.keys()
                        .visit(new byte[0], (key, marked, stored, offset, length) -> {
                            long expiry = marked ? StoredValue.deadline(stored, offset) : ExpiryIndex.NONE;
                            long deadline = expiry == ExpiryIndex.NONE ? RdbFile.NO_DEADLINE : expiry;
                            if (!marked || StoredValue.kind(stored[offset]) == StoredValue.DataType.STRING) {
                                // The heap may have no room for a copy of a long string.
                                int start = marked ? StoredValue.start(stored[offset]) : 0;
                                file.key(number, key, deadline, RdbType.STRING)
                                        .string(stored, offset + start, length - start);
                            } else {
                                StoredValue value =
                                        StoredValue.decode(Arrays.copyOfRange(stored, offset, offset + length));
                                RdbValueWriter.write(
                                        value,
                                        contents.elements(),
                                        format,
                                        type -> file.key(number, key, deadline, type));
                            }
                            return true;
                        }));
    }

    @Override
    public void close() {
        data.release();
    }
}
