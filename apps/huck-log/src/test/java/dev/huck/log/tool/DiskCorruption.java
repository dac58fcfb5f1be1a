package dev.huck.log.tool;

import java.util.Arrays;

/** The ways in which a disk can corrupt a range of a file. */
enum DiskCorruption {
    /** One bit of the range is flipped. */
    BIT_FLIP {
        @Override
        void applyTo(byte[] file, int from, int to) {
            file[from] ^= 1;
        }
    },
    /** Only the first half of the range was written. */
    TORN_WRITE {
        @Override
        void applyTo(byte[] file, int from, int to) {
            Arrays.fill(file, from + (to - from) / 2, to, (byte) 0);
        }
    },
    /** The page in which the range begins was never written. */
    LOST_WRITE {
        @Override
        void applyTo(byte[] file, int from, int to) {
            int page = page(from);
            Arrays.fill(file, page, Math.min(page + PAGE, file.length), (byte) 0);
        }
    },
    /** The page in which the range begins was overwritten with another page's content. */
    MISDIRECTED_WRITE {
        @Override
        void applyTo(byte[] file, int from, int to) {
            int page = page(from);
            int other = page >= 2 * PAGE ? page - 2 * PAGE : page + 2 * PAGE;
            for (int i = 0; i < PAGE && page + i < file.length; i++) {
                file[page + i] = other + i < file.length ? file[other + i] : (byte) i;
            }
        }
    };

    static final int PAGE = 4096;

    private static int page(int at) {
        return at / PAGE * PAGE;
    }

    abstract void applyTo(byte[] file, int from, int to);
}
