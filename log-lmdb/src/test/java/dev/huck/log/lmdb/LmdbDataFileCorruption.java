package dev.huck.log.lmdb;

import java.util.Arrays;
import java.util.Random;

/** The kinds of disk corruption that tests apply at a random offset of the data file. */
enum LmdbDataFileCorruption {
    BIT_FLIPPED {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            file[random.nextInt(file.length)] ^= (byte) (1 << random.nextInt(8));
        }
    },
    /**
     * Flips a bit near the start of a page, where LMDB keeps its structure. A uniformly random offset seldom hits that
     * part.
     */
    HEADER_BIT_FLIPPED {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            file[page(file, random) + random.nextInt(160)] ^= (byte) (1 << random.nextInt(8));
        }
    },
    SECTOR_ZEROED {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            int from = random.nextInt(file.length / SECTOR) * SECTOR;
            Arrays.fill(file, from, from + SECTOR, (byte) 0);
        }
    },
    PAGE_OF_NOISE {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            byte[] noise = new byte[PAGE];
            random.nextBytes(noise);
            System.arraycopy(noise, 0, file, page(file, random), PAGE);
        }
    },
    PAGES_SWAPPED {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            int one = page(file, random);
            int other = page(file, random);
            byte[] first = Arrays.copyOfRange(file, one, one + PAGE);
            System.arraycopy(file, other, file, one, PAGE);
            System.arraycopy(first, 0, file, other, PAGE);
        }
    },
    WRITE_MISDIRECTED {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            System.arraycopy(file, page(file, random), file, page(file, random), PAGE);
        }
    },
    /** A page keeps its earlier content, as if its write never reached the disk. */
    WRITE_LOST {
        @Override
        void applyTo(byte[] file, byte[] earlier, Random random) {
            int page = page(earlier, random);
            while (Arrays.equals(earlier, page, page + PAGE, file, page, page + PAGE)) {
                page = (page + PAGE) % (earlier.length / PAGE * PAGE);
            }
            System.arraycopy(earlier, page, file, page, PAGE);
        }
    };

    private static final int PAGE = 4096;
    private static final int SECTOR = 512;

    /**
     * Corrupts the content of a data file.
     *
     * @param file the file's bytes, which are modified
     * @param earlier the file's bytes a few commits ago
     */
    abstract void applyTo(byte[] file, byte[] earlier, Random random);

    private static int page(byte[] file, Random random) {
        return random.nextInt(file.length / PAGE) * PAGE;
    }
}
