package dev.huck.raft.testkit.log;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Ways in which disks damage records. */
enum RecordDamage {
    BIT {
        @Override
        byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) {
            file[(int) record.offset() + random.nextInt(record.length())] ^= (byte) (1 << random.nextInt(8));
            return file;
        }
    },
    /** Only the first part of the record was written. */
    TORN {
        @Override
        byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) {
            int end = (int) record.offset() + record.length();
            Arrays.fill(file, end - record.length() / 2 - 1, end, (byte) 0);
            return file;
        }
    },
    /** The page in which the record starts was never written. */
    PAGE_OF_ZEROS {
        @Override
        byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) {
            int page = (int) record.offset() / PAGE * PAGE;
            Arrays.fill(file, page, Math.min(page + PAGE, file.length), (byte) 0);
            return file;
        }
    },
    /** All bits set, as in erased flash memory. */
    ONES {
        @Override
        byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) {
            int from = (int) record.offset();
            Arrays.fill(file, from, from + record.length(), (byte) -1);
            return file;
        }
    },
    /** The file is truncated within the record. */
    CUT_OFF {
        @Override
        byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) {
            return Arrays.copyOf(file, (int) record.offset() + random.nextInt(record.length()));
        }
    },
    /** A misdirected write: another record has overwritten this record. */
    MISDIRECTED {
        @Override
        byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) throws IOException {
            StoredRecord other = all.get(random.nextInt(all.size()));
            byte[] source = Files.readAllBytes(other.file());
            int length = Math.min(other.length(), file.length - (int) record.offset());
            System.arraycopy(source, (int) other.offset(), file, (int) record.offset(), length);
            return file;
        }
    };

    private static final int PAGE = 4096;

    /**
     * Damages a file's content.
     *
     * @param file the content; may be modified
     * @param record the record to damage
     * @param all records of the store
     * @return the new content
     */
    abstract byte[] applyTo(byte[] file, StoredRecord record, List<StoredRecord> all, Random random) throws IOException;
}
