package dev.huck.raft.testkit.log.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Models the contents of a file, and the contents that a crash would leave. A disk writes whole sectors in any order,
 * and may have written any version that a sector has had since the last sync.
 *
 * <p>Arrays are never changed, so copies share them.
 */
public final class FileCrashModel {
    static final int SECTOR = 512;

    /** The current content, as readers see it. */
    private byte[] content;

    /** The content before the last operation. */
    private byte[] before;

    /** The content that is certainly on disk, except for the unsynced sectors. */
    private byte[] synced;

    /** Versions of sectors since the last sync, oldest first. */
    private final TreeMap<Integer, List<byte[]>> unsynced = new TreeMap<>();

    FileCrashModel() {
        this(new byte[0]);
    }

    private FileCrashModel(byte[] settled) {
        content = settled;
        before = settled;
        synced = settled;
    }

    private FileCrashModel(FileCrashModel other) {
        content = other.content;
        before = other.before;
        synced = other.synced;
        other.unsynced.forEach((sector, versions) -> unsynced.put(sector, new ArrayList<>(versions)));
    }

    byte[] content() {
        return content;
    }

    /** Records the current content; returns whether anything has changed. */
    public boolean recordContent(byte[] now) {
        before = content;
        int at = Arrays.mismatch(content, now);
        if (at < 0) {
            return false;
        }
        int end = Math.max(content.length, now.length);
        for (int sector = at / SECTOR; sector * SECTOR < end; sector++) {
            byte[] version = sector(now, sector);
            if (!Arrays.equals(version, sector(content, sector))) {
                unsynced.computeIfAbsent(sector, any -> new ArrayList<>()).add(version);
            }
        }
        content = now;
        return true;
    }

    /** Records the current content of a range of the file, and returns whether that range has changed. */
    public boolean recordContent(byte[] now, long from, long to) {
        int end = (int) Math.min(to, now.length);
        int start = (int) Math.min(from, end);
        byte[] seen = Arrays.copyOf(content, Math.max(content.length, end));
        System.arraycopy(now, start, seen, start, end - start);
        return recordContent(seen);
    }

    private static byte[] sector(byte[] bytes, int sector) {
        int from = sector * SECTOR;
        byte[] copy = new byte[SECTOR];
        if (from < bytes.length) {
            System.arraycopy(bytes, from, copy, 0, Math.min(SECTOR, bytes.length - from));
        }
        return copy;
    }

    public void sync() {
        byte[] now = Arrays.copyOf(synced, content.length);
        for (int sector : unsynced.keySet()) {
            put(sector(content, sector), sector, now);
        }
        synced = now;
        unsynced.clear();
    }

    /**
     * Simulates a failed sync as operating systems handle it: the lost data stays visible but will not be written
     * again.
     */
    public void failSync() {
        unsynced.clear();
    }

    private static void put(byte[] version, int sector, byte[] into) {
        int from = sector * SECTOR;
        if (from < into.length) {
            System.arraycopy(version, 0, into, from, Math.min(SECTOR, into.length - from));
        }
    }

    /** The file if the process is killed after the last operation: nothing is lost, and nothing more is synced. */
    public FileCrashModel afterKill() {
        return new FileCrashModel(this);
    }

    /** The file if the process is killed during the last operation: only a prefix of that write reaches the file. */
    public FileCrashModel afterKillDuringWrite(Random random) {
        int at = Arrays.mismatch(before, content);
        if (at < 0) {
            return new FileCrashModel(content);
        }
        int end = Math.max(before.length, content.length);
        int split = (at + random.nextInt(end - at)) / SECTOR * SECTOR;
        if (split <= at) {
            return new FileCrashModel(before);
        }
        byte[] half = Arrays.copyOf(before, Math.max(before.length, Math.min(split, content.length)));
        System.arraycopy(content, 0, half, 0, Math.min(split, content.length));
        return new FileCrashModel(half);
    }

    /** The file after a power failure: each unsynced sector is kept or lost at random. */
    public FileCrashModel afterPowerCut(Random random, SurvivalRate survival) {
        int length = survival.keeps(random) ? content.length : synced.length;
        byte[] left = Arrays.copyOf(synced, length);
        for (Map.Entry<Integer, List<byte[]>> sector : unsynced.entrySet()) {
            if (survival.keeps(random)) {
                put(survival.version(sector.getValue(), random), sector.getKey(), left);
            }
        }
        return new FileCrashModel(left);
    }

    /** How much unsynced data survives a power failure. Losing a little reveals other bugs than losing everything. */
    public enum SurvivalRate {
        NOTHING(0),
        LITTLE(10),
        HALF(50),
        MOST(90),
        ALL(100);

        private final int percent;

        SurvivalRate(int percent) {
            this.percent = percent;
        }

        boolean keeps(Random random) {
            return random.nextInt(100) < percent;
        }

        /** Chooses one of the versions of a sector that the disk may have written. */
        byte[] version(List<byte[]> versions, Random random) {
            return versions.get(keeps(random) ? versions.size() - 1 : random.nextInt(versions.size()));
        }

        static SurvivalRate any(Random random) {
            return values()[random.nextInt(values().length)];
        }
    }
}
