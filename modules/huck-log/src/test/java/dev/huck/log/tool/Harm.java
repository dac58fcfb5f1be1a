package dev.huck.log.tool;

import java.util.Arrays;

/** What a disk does to a part of a file that was written well. */
enum Harm {
    /** A bit of it is another one. */
    FLIPPED {
        @Override
        void happenTo(byte[] file, int from, int to) {
            file[from] ^= 1;
        }
    },
    /** Only its first half was ever written. */
    TORN {
        @Override
        void happenTo(byte[] file, int from, int to) {
            Arrays.fill(file, from + (to - from) / 2, to, (byte) 0);
        }
    },
    /** The page that it begins in was never written. */
    LOST {
        @Override
        void happenTo(byte[] file, int from, int to) {
            int page = page(from);
            Arrays.fill(file, page, Math.min(page + PAGE, file.length), (byte) 0);
        }
    },
    /** What belongs into another page was written over the one that it begins in. */
    MISDIRECTED {
        @Override
        void happenTo(byte[] file, int from, int to) {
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

    abstract void happenTo(byte[] file, int from, int to);
}
