package dev.huck.raft.testkit.log.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Models the contents of a directory, and the contents that a killed process or a power failure would leave. Each
 * unsynced creation, renaming or deletion is kept or lost independently.
 */
public final class DirectoryCrashModel {
    /** The files and folders by their relative path; a folder comes before its contents. */
    private final TreeMap<String, Inode> names = new TreeMap<>();

    private final TreeMap<String, Inode> syncedNames = new TreeMap<>();
    private final List<NameChange> unsynced = new ArrayList<>();

    /** A file or folder, independent of its name (like an inode). */
    private static final class Inode {
        /** The file system's key of this file or folder; null if unknown. */
        private @Nullable Object key;

        private final @Nullable FileCrashModel file;

        Inode(@Nullable Object key, @Nullable FileCrashModel file) {
            this.key = key;
            this.file = file;
        }
    }

    /** A creation, renaming or deletion: removes the old name and adds the new name, either of which may be null. */
    private record NameChange(
            @Nullable String oldName,
            @Nullable String newName,
            @Nullable Inode node) {
        boolean isIn(String folder) {
            return folder.equals(folderOf(newName != null ? newName : Objects.requireNonNull(oldName)));
        }

        void applyTo(TreeMap<String, Inode> names) {
            Map<String, Inode> moved = new HashMap<>();
            if (oldName != null) {
                names.remove(oldName);
                Map<String, Inode> below = names.subMap(oldName + "/", oldName + "0"); // "0" is the character after "/"
                below.forEach((name, node) -> moved.put(name.substring(oldName.length()), node));
                below.clear();
            }
            if (newName != null && node != null) {
                names.put(newName, node);
                moved.forEach((name, below) -> names.put(newName + name, below));
            }
        }
    }

    private static String folderOf(String name) {
        int slash = name.lastIndexOf('/');
        return slash < 0 ? "" : name.substring(0, slash);
    }

    private static String nameOf(Path directory, Path path) {
        return directory.relativize(path).toString().replace('\\', '/');
    }

    /** Records the current names; returns whether any was added or removed. */
    private boolean rescanNames(Path directory) throws IOException {
        SortedMap<String, Object> found = find(directory);
        int known = unsynced.size();
        found.forEach((name, key) -> {
            Inode there = names.get(name);
            if (there == null || !key.equals(there.key)) {
                String from = nameBefore(key, found);
                Inode node = from != null ? names.get(from) : newNode(directory.resolve(name), key);
                change(new NameChange(from, name, node));
            }
        });
        for (String name : List.copyOf(names.descendingKeySet())) {
            if (!found.containsKey(name)) {
                change(new NameChange(name, null, null));
            }
        }
        return unsynced.size() > known;
    }

    private static Inode newNode(Path path, Object key) {
        return new Inode(key, Files.isDirectory(path) ? null : new FileCrashModel());
    }

    private void change(NameChange change) {
        change.applyTo(names);
        unsynced.add(change);
    }

    /** The previous name of a renamed file. */
    private @Nullable String nameBefore(Object key, Map<String, Object> found) {
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            if (key.equals(name.getValue().key) && !key.equals(found.get(name.getKey()))) {
                return name.getKey();
            }
        }
        return null;
    }

    private static SortedMap<String, Object> find(Path directory) throws IOException {
        TreeMap<String, Object> found = new TreeMap<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                for (Path path : paths.filter(path -> !path.equals(directory)).toList()) {
                    String name = nameOf(directory, path);
                    found.put(name, key(path, name));
                }
            }
        }
        return found;
    }

    /**
     * Returns a file's identity. It includes the file type, because a new file may reuse the inode number of a deleted
     * folder.
     */
    private static Object key(Path path, String name) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        Object key = attributes.fileKey() == null ? name : attributes.fileKey();
        return (attributes.isDirectory() ? "folder " : "file ") + key;
    }

    /** Records the current contents; returns whether anything has changed. */
    public boolean rescan(Path directory) throws IOException {
        boolean changed = rescanNames(directory);
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            FileCrashModel file = name.getValue().file;
            if (file != null) {
                changed |= file.recordContent(Files.readAllBytes(directory.resolve(name.getKey())));
            }
        }
        return changed;
    }

    /** Records the current contents of a range of one file; changes to other file contents are picked up later. */
    public boolean rescan(Path directory, Path path, long from, long to) throws IOException {
        boolean named = rescanNames(directory);
        for (Inode node : names.values()) {
            if (node.file != null) {
                node.file.recordContent(node.file.content());
            }
        }
        return file(directory, path).recordContent(Files.readAllBytes(path), from, to) || named;
    }

    private FileCrashModel file(Path directory, Path path) {
        Inode node = names.get(nameOf(directory, path));
        if (node == null || node.file == null) {
            throw new IllegalArgumentException(path + " is not a file in " + directory);
        }
        return node.file;
    }

    public void sync(Path directory, Path path) {
        if (Files.isDirectory(path)) {
            String folder = nameOf(directory, path);
            unsynced.removeIf(change -> {
                if (change.isIn(folder)) {
                    change.applyTo(syncedNames);
                    return true;
                }
                return false;
            });
        } else {
            file(directory, path).sync();
        }
    }

    /**
     * Simulates a failed sync; see {@link FileCrashModel#failSync}. Unsynced names can still be synced later, because they
     * are in the file system's journal; a file system that can't write its journal accepts no more changes.
     */
    public void failSync(Path directory, Path path) {
        if (!Files.isDirectory(path)) {
            file(directory, path).failSync();
        }
    }

    /** The disk if the process is killed after the last operation: nothing is lost, and nothing more is synced. */
    public DirectoryCrashModel afterKill() {
        Map<Inode, Inode> copies = new HashMap<>();
        DirectoryCrashModel left = new DirectoryCrashModel();
        names.forEach((name, node) -> left.names.put(name, copy(node, copies)));
        syncedNames.forEach((name, node) -> left.syncedNames.put(name, copy(node, copies)));
        unsynced.forEach(change -> left.unsynced.add(new NameChange(
                change.oldName, change.newName, change.node == null ? null : copy(change.node, copies))));
        return left;
    }

    private static Inode copy(Inode node, Map<Inode, Inode> copies) {
        return copies.computeIfAbsent(node, any -> new Inode(null, node.file == null ? null : node.file.afterKill()));
    }

    /** The disk if the process is killed during the last operation. */
    public DirectoryCrashModel afterKillDuringWrite(Random random) {
        return settled(names, file -> file.afterKillDuringWrite(random));
    }

    /** The disk after a power failure. How much survives is chosen separately for each file. */
    public DirectoryCrashModel afterPowerCut(Random random) {
        return afterPowerCut(random, () -> FileCrashModel.SurvivalRate.any(random));
    }

    /** The disk after a power failure, with one survival rate for all unsynced data. */
    public DirectoryCrashModel afterPowerCut(Random random, FileCrashModel.SurvivalRate survival) {
        return afterPowerCut(random, () -> survival);
    }

    private DirectoryCrashModel afterPowerCut(Random random, Supplier<FileCrashModel.SurvivalRate> survivals) {
        FileCrashModel.SurvivalRate survival = survivals.get();
        TreeMap<String, Inode> left = new TreeMap<>(syncedNames);
        for (NameChange change : unsynced) {
            if (survival.keeps(random)) {
                change.applyTo(left);
            }
        }
        left.keySet().removeIf(name -> !folderOf(name).isEmpty() && !left.containsKey(folderOf(name)));
        return settled(left, file -> file.afterPowerCut(random, survivals.get()));
    }

    private interface CrashEffect {
        FileCrashModel of(FileCrashModel file);
    }

    private static DirectoryCrashModel settled(SortedMap<String, Inode> names, CrashEffect fate) {
        DirectoryCrashModel left = new DirectoryCrashModel();
        names.forEach(
                (name, node) -> left.names.put(name, new Inode(null, node.file == null ? null : fate.of(node.file))));
        left.syncedNames.putAll(left.names);
        return left;
    }

    /** Creates a directory with these contents. */
    public void writeTo(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            Path path = directory.resolve(name.getKey());
            Inode node = name.getValue();
            if (node.file == null) {
                Files.createDirectory(path);
            } else {
                Files.write(path, node.file.content());
            }
            node.key = key(path, name.getKey());
        }
    }
}
