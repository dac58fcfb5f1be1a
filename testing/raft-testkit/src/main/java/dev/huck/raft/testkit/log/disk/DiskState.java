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
public final class DiskState {
    /** The files and folders by their relative path; a folder comes before its contents. */
    private final TreeMap<String, Node> names = new TreeMap<>();

    private final TreeMap<String, Node> syncedNames = new TreeMap<>();
    private final List<NameChange> unsynced = new ArrayList<>();

    /** A file or folder, independent of its name (like an inode). */
    private static final class Node {
        /** The file system's key of this file or folder; null if unknown. */
        private @Nullable Object key;

        private final @Nullable DiskFile file;

        Node(@Nullable Object key, @Nullable DiskFile file) {
            this.key = key;
            this.file = file;
        }
    }

    /** A creation, renaming or deletion: removes the old name and adds the new name, either of which may be null. */
    private record NameChange(@Nullable String gone, @Nullable String come, @Nullable Node node) {
        boolean isIn(String folder) {
            return folder.equals(folderOf(come != null ? come : Objects.requireNonNull(gone)));
        }

        void applyTo(TreeMap<String, Node> names) {
            Map<String, Node> moved = new HashMap<>();
            if (gone != null) {
                names.remove(gone);
                Map<String, Node> below = names.subMap(gone + "/", gone + "0"); // "0" is the character after "/"
                below.forEach((name, node) -> moved.put(name.substring(gone.length()), node));
                below.clear();
            }
            if (come != null && node != null) {
                names.put(come, node);
                moved.forEach((name, below) -> names.put(come + name, below));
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
    private boolean lookAtNames(Path directory) throws IOException {
        SortedMap<String, Object> found = find(directory);
        int known = unsynced.size();
        found.forEach((name, key) -> {
            Node there = names.get(name);
            if (there == null || !key.equals(there.key)) {
                String from = nameBefore(key, found);
                Node node = from != null ? names.get(from) : newNode(directory.resolve(name), key);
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

    private static Node newNode(Path path, Object key) {
        return new Node(key, Files.isDirectory(path) ? null : new DiskFile());
    }

    private void change(NameChange change) {
        change.applyTo(names);
        unsynced.add(change);
    }

    /** The previous name of a renamed file. */
    private @Nullable String nameBefore(Object key, Map<String, Object> found) {
        for (Map.Entry<String, Node> name : names.entrySet()) {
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
    public boolean look(Path directory) throws IOException {
        boolean changed = lookAtNames(directory);
        for (Map.Entry<String, Node> name : names.entrySet()) {
            DiskFile file = name.getValue().file;
            if (file != null) {
                changed |= file.look(Files.readAllBytes(directory.resolve(name.getKey())));
            }
        }
        return changed;
    }

    /** Records the current contents of a range of one file; changes to other file contents are picked up later. */
    public boolean look(Path directory, Path path, long from, long to) throws IOException {
        boolean named = lookAtNames(directory);
        for (Node node : names.values()) {
            if (node.file != null) {
                node.file.look(node.file.content());
            }
        }
        return file(directory, path).look(Files.readAllBytes(path), from, to) || named;
    }

    private DiskFile file(Path directory, Path path) {
        Node node = names.get(nameOf(directory, path));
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
     * Simulates a failed sync; see {@link DiskFile#failSync}. Unsynced names can still be synced later, because they
     * are in the file system's journal; a file system that can't write its journal accepts no more changes.
     */
    public void failSync(Path directory, Path path) {
        if (!Files.isDirectory(path)) {
            file(directory, path).failSync();
        }
    }

    /** The disk if the process is killed after the last operation: nothing is lost, and nothing more is synced. */
    public DiskState afterDeath() {
        Map<Node, Node> copies = new HashMap<>();
        DiskState left = new DiskState();
        names.forEach((name, node) -> left.names.put(name, copy(node, copies)));
        syncedNames.forEach((name, node) -> left.syncedNames.put(name, copy(node, copies)));
        unsynced.forEach(change -> left.unsynced.add(
                new NameChange(change.gone, change.come, change.node == null ? null : copy(change.node, copies))));
        return left;
    }

    private static Node copy(Node node, Map<Node, Node> copies) {
        return copies.computeIfAbsent(node, any -> new Node(null, node.file == null ? null : node.file.afterDeath()));
    }

    /** The disk if the process is killed during the last operation. */
    public DiskState afterDeathInStep(Random random) {
        return settled(names, file -> file.afterDeathInStep(random));
    }

    /** The disk after a power failure. How much survives is chosen separately for each file. */
    public DiskState afterPowerCut(Random random) {
        return afterPowerCut(random, () -> DiskFile.Survival.any(random));
    }

    /** The disk after a power failure, with one survival rate for all unsynced data. */
    public DiskState afterPowerCut(Random random, DiskFile.Survival survival) {
        return afterPowerCut(random, () -> survival);
    }

    private DiskState afterPowerCut(Random random, Supplier<DiskFile.Survival> survivals) {
        DiskFile.Survival survival = survivals.get();
        TreeMap<String, Node> left = new TreeMap<>(syncedNames);
        for (NameChange change : unsynced) {
            if (survival.keeps(random)) {
                change.applyTo(left);
            }
        }
        left.keySet().removeIf(name -> !folderOf(name).isEmpty() && !left.containsKey(folderOf(name)));
        return settled(left, file -> file.afterPowerCut(random, survivals.get()));
    }

    private interface Fate {
        DiskFile of(DiskFile file);
    }

    private static DiskState settled(SortedMap<String, Node> names, Fate fate) {
        DiskState left = new DiskState();
        names.forEach(
                (name, node) -> left.names.put(name, new Node(null, node.file == null ? null : fate.of(node.file))));
        left.syncedNames.putAll(left.names);
        return left;
    }

    /** Creates a directory with these contents. */
    public void writeTo(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Map.Entry<String, Node> name : names.entrySet()) {
            Path path = directory.resolve(name.getKey());
            Node node = name.getValue();
            if (node.file == null) {
                Files.createDirectory(path);
            } else {
                Files.write(path, node.file.content());
            }
            node.key = key(path, name.getKey());
        }
    }
}
