package dev.huck.raft.testkit.sim.world;

import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A simulated host's disk for small files. Unsynced changes survive the death of a process, but not always a power
 * failure. In a power failure, each changed block of 512 bytes is kept, lost or torn independently, and each creation,
 * renaming and deletion in a folder is kept or lost independently.
 */
public final class SimDisk {
    /** The unit that disks usually write atomically. */
    static final int BLOCK = 512;

    /** Where the header of a snapshot file has its format. */
    private static final int FORMAT_OFFSET = 8;

    private static final int MARKER_FORMAT = 2;

    private final TreeMap<String, Inode> files = new TreeMap<>();
    private final TreeMap<String, Inode> durableNames = new TreeMap<>();
    private final List<NameChange> unforced = new ArrayList<>();
    /** Whether a sync of a folder has failed. The folder's changes stay visible, but no later sync writes them. */
    private boolean namesLost;

    private boolean topFolderNamesLost;

    /** An unsynced change of a folder: removes a name, adds a name, or both. */
    private record NameChange(
            @Nullable String oldName,
            @Nullable String newName,
            @Nullable Inode inode) {
        boolean isIn(String folder) {
            return folderOf(oldName != null ? oldName : String.valueOf(newName)).equals(folder);
        }

        void applyTo(TreeMap<String, Inode> names) {
            if (oldName != null) {
                names.remove(oldName);
            }
            if (newName != null && inode != null) {
                names.put(newName, inode);
            }
        }
    }

    /**
     * Simulates a power failure. Objects that had the disk open must not be used afterwards.
     *
     * @param random chooses which unsynced data survives
     * @return whether written data was lost
     */
    public boolean powerCut(SimRandom random) {
        boolean lost = namesLost;
        for (NameChange change : unforced) {
            if (random.nextBoolean()) {
                change.applyTo(durableNames);
            } else {
                lost = true;
            }
        }
        unforced.clear();
        namesLost = false;
        topFolderNamesLost = false;
        files.clear();
        files.putAll(durableNames);
        for (Inode inode : files.values()) {
            lost |= inode.powerCut(random);
        }
        return lost;
    }

    /**
     * Flips one bit of a file on the disk.
     *
     * @param name an existing file with content
     * @param from first byte of the range
     * @param to end of the range, exclusive
     */
    public void rot(String name, int from, int to, SimRandom random) {
        Inode inode = files.get(name);
        if (inode != null && Math.min(to, inode.length) > from) {
            inode.flip(8 * (from + random.nextInt(Math.min(to, inode.length) - from)) + random.nextInt(8));
        }
    }

    /** Whether some visible names in the top folder will never reach the disk unless they are created again. */
    public boolean hasLostTopFolderNames() {
        return topFolderNamesLost;
    }

    /** Whether a bit of a file was flipped since its creation. */
    boolean isRotten(String name) {
        Inode inode = files.get(name);
        return inode != null && inode.rotten;
    }

    /** Whether the file with this durable name is the marker of a state on disk: a snapshot file without data. */
    boolean isMarker(String name) {
        Inode inode = durableNames.get(name);
        return inode != null
                && inode.length >= FORMAT_OFFSET + Integer.BYTES
                && ByteBuffer.wrap(inode.bytes).getInt(FORMAT_OFFSET) == MARKER_FORMAT;
    }

    /** Whether a file contains these eight bytes, synced or not. */
    public boolean contains(String name, long mark) {
        Inode inode = files.get(name);
        if (inode != null) {
            ByteBuffer content = ByteBuffer.wrap(inode.bytes, 0, inode.length);
            for (int at = 0; at + Long.BYTES <= inode.length; at++) {
                if (content.getLong(at) == mark) {
                    return true;
                }
            }
        }
        return false;
    }

    public int length(String name) {
        Inode inode = files.get(name);
        return inode == null ? 0 : inode.length;
    }

    /** Replaces the disk with an empty one. */
    public void wipe() {
        namesLost = false;
        topFolderNamesLost = false;
        files.clear();
        durableNames.clear();
        unforced.clear();
    }

    /** Returns a copy of the disk's visible content, like a backup. */
    public SimDisk copy() {
        SimDisk copy = new SimDisk();
        files.forEach((name, inode) -> {
            Inode same = new Inode();
            same.bytes = Arrays.copyOf(inode.bytes, inode.length);
            same.length = inode.length;
            same.rotten = inode.rotten;
            same.settle();
            copy.files.put(name, same);
        });
        copy.durableNames.putAll(copy.files);
        return copy;
    }

    /** Replaces the content with that of another disk. */
    void restore(SimDisk backup) {
        wipe();
        files.putAll(backup.copy().files);
        durableNames.putAll(files);
    }

    /** Returns a copy with only the synced data; this disk does not change. */
    public SimDisk afterPowerCut() {
        return afterPowerCut(name -> true);
    }

    /** Returns a copy with only the synced data of the files in the top folder. */
    public SimDisk topAfterPowerCut() {
        return afterPowerCut(name -> isIn("", name));
    }

    private SimDisk afterPowerCut(Predicate<String> isWanted) {
        SimDisk left = new SimDisk();
        durableNames.forEach((name, inode) -> {
            if (isWanted.test(name)) {
                Inode copy = new Inode();
                copy.bytes = inode.forced.clone();
                copy.length = copy.bytes.length;
                copy.settle();
                left.durableNames.put(name, copy);
            }
        });
        left.files.putAll(left.durableNames);
        return left;
    }

    /**
     * The files of a folder whose names would survive a power failure.
     *
     * @param folder empty for the top folder
     * @return the names in alphabetical order
     */
    public List<String> durableNames(String folder) {
        List<String> names = new ArrayList<>();
        for (String name : durableNames.keySet()) {
            if (isIn(folder, name)) {
                names.add(name);
            }
        }
        return names;
    }

    /** Returns the names of all files. */
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    /**
     * Opens the disk for a process.
     *
     * @param gate the process's crash injector
     * @param cost decides the duration and failures of each operation
     */
    public Disk mount(IoCrashInjector gate, SimIoModel cost) {
        return new MountedDisk(gate, cost);
    }

    private static boolean isIn(String folder, String name) {
        return name.lastIndexOf('/') == (folder.isEmpty() ? -1 : folder.length()) && name.startsWith(folder);
    }

    private static String folderOf(String name) {
        int slash = name.lastIndexOf('/');
        return slash < 0 ? "" : name.substring(0, slash);
    }

    private void change(NameChange change) {
        change.applyTo(files);
        unforced.add(change);
    }

    private final class MountedDisk implements Disk {
        private final IoCrashInjector gate;
        private final SimIoModel cost;

        MountedDisk(IoCrashInjector gate, SimIoModel cost) {
            this.gate = gate;
            this.cost = cost;
        }

        @Override
        public List<String> list(String folder) {
            begin(false);
            List<String> names = new ArrayList<>();
            for (String name : files.keySet()) {
                if (isIn(folder, name)) {
                    names.add(name);
                }
            }
            gate.leave();
            return names;
        }

        @Override
        public File open(String name) throws IOException {
            Inode inode = files.get(name);
            if (inode == null) {
                beginChange();
                inode = files.get(name);
            } else {
                begin(false);
            }
            if (inode == null) {
                inode = new Inode();
                change(new NameChange(null, name, inode));
            }
            gate.leave();
            return new OpenFile(gate, cost, inode);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            beginChange();
            Inode inode = files.get(from);
            if (inode == null) {
                throw new IOException("no file " + from);
            }
            change(new NameChange(from, to, inode));
            gate.leave();
        }

        @Override
        public void delete(String name) throws IOException {
            beginChange();
            if (files.containsKey(name)) {
                change(new NameChange(name, null, null));
            }
            gate.leave();
        }

        @Override
        public void forceFolder(String folder) throws IOException {
            begin(true);
            IOException trouble = cost.syncFails(IoCrashInjector.SyncTarget.FILE);
            if (trouble != null) {
                namesLost |= unforced.removeIf(change -> change.isIn(folder));
                topFolderNamesLost |= folder.isEmpty();
                throw trouble;
            }
            unforced.removeIf(change -> {
                if (change.isIn(folder)) {
                    change.applyTo(durableNames);
                    return true;
                }
                return false;
            });
            gate.leave();
        }

        private void beginChange() throws IOException {
            begin(false);
            IOException trouble = cost.changeFails();
            if (trouble != null) {
                throw trouble;
            }
        }

        /** Operations on names are atomic, so a crash during such an operation is the same as a crash before it. */
        private void begin(boolean force) {
            cost.spend(force);
            if (force) {
                gate.enterForce(IoCrashInjector.SyncTarget.FILE);
            } else if (gate.enter()) {
                throw gate.crash();
            }
        }
    }

    private static final class OpenFile implements Disk.File {
        private final IoCrashInjector gate;
        private final SimIoModel cost;
        private final Inode inode;

        OpenFile(IoCrashInjector gate, SimIoModel cost, Inode inode) {
            this.gate = gate;
            this.cost = cost;
            this.inode = inode;
        }

        @Override
        public long length() {
            return inode.length;
        }

        @Override
        public int read(long position, byte[] bytes, int offset, int length) {
            if (gate.enter()) {
                throw gate.crash();
            }
            if (position >= inode.length) {
                gate.leave();
                return -1;
            }
            int at = (int) position;
            int count = Math.min(length, inode.length - at);
            System.arraycopy(inode.bytes, at, bytes, offset, count);
            gate.leave();
            return count;
        }

        @Override
        public void write(long position, byte[] bytes, int offset, int length) throws IOException {
            cost.spend(false);
            if (gate.enter()) {
                inode.write(position, bytes, offset, length / 2);
                throw gate.crash();
            }
            IOException trouble = cost.changeFails();
            if (trouble != null) {
                inode.write(position, bytes, offset, length / 2);
                throw trouble;
            }
            inode.write(position, bytes, offset, length);
            gate.leave();
        }

        @Override
        public void truncate(long length) throws IOException {
            cost.spend(false);
            if (gate.enter()) {
                throw gate.crash();
            }
            IOException trouble = cost.changeFails();
            if (trouble != null) {
                throw trouble;
            }
            if (length < inode.length) {
                inode.resize((int) length);
            }
            gate.leave();
        }

        @Override
        public void force() throws IOException {
            cost.spend(true);
            gate.enterForce(IoCrashInjector.SyncTarget.FILE);
            IOException trouble = cost.syncFails(IoCrashInjector.SyncTarget.FILE);
            if (trouble != null) {
                inode.failForce();
                throw trouble;
            }
            inode.force();
            gate.leave();
        }

        @Override
        public void close() {}
    }
}
