package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.testkit.sim.world.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Copies the folder of a real store into memory and back. An image has the contents of the files by their relative
 * paths; the path of a folder ends with a slash.
 */
final class StoreFolderImage {
    private static final long MAX_BYTES = 256L << 20;
    private static final int MAX_ATTEMPTS = 1_000;
    /** A file that is at most this much longer than a commit point that it contains is assumed to hold no data. */
    private static final int MAX_FRAMING_BYTES = 16;

    private record FileVersion(long size, FileTime modified) {}

    private StoreFolderImage() {}

    /** Reads the folder as it was at one moment: again and again, while background threads of the store change it. */
    static SortedMap<String, byte[]> read(Path folder) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                Map<String, FileVersion> listed = list(folder);
                SortedMap<String, byte[]> image = new TreeMap<>();
                for (String name : listed.keySet()) {
                    image.put(name, name.endsWith("/") ? new byte[0] : Files.readAllBytes(folder.resolve(name)));
                }
                if (list(folder).equals(listed)) {
                    return image;
                }
            } catch (NoSuchFileException | UncheckedIOException e) {
                if (!(e instanceof NoSuchFileException) && !(e.getCause() instanceof NoSuchFileException)) {
                    throw e;
                }
            }
        }
        throw new IOException("the store keeps changing its files in the background, so they can't be copied");
    }

    private static Map<String, FileVersion> list(Path folder) throws IOException {
        Map<String, FileVersion> versions = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.skip(1).toList()) {
                BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
                versions.put(
                        folder.relativize(path) + (file.isDirectory() ? "/" : ""),
                        new FileVersion(file.size(), file.lastModifiedTime()));
            }
        }
        if (versions.values().stream().mapToLong(FileVersion::size).sum() > MAX_BYTES) {
            throw new IOException("the store's files have more than " + (MAX_BYTES >> 20)
                    + " MB, too much to copy at every crash: let it preallocate less in this test");
        }
        return versions;
    }

    /** Creates a folder with the contents of an image. */
    static void write(SortedMap<String, byte[]> image, Path folder) throws IOException {
        Files.createDirectory(folder);
        for (Map.Entry<String, byte[]> file : image.entrySet()) {
            if (file.getKey().endsWith("/")) {
                Files.createDirectory(folder.resolve(file.getKey()));
            } else {
                Files.write(folder.resolve(file.getKey()), file.getValue());
            }
        }
    }

    /**
     * Returns an image that a crash in the middle of a commit may leave. The order of the store's writes is unknown, so
     * only two cases are torn: a commit that only appended to one file, and a commit point in a file of its own.
     * Otherwise the result is one of the two given images.
     *
     * @param point the bytes of the new commit point
     */
    static SortedMap<String, byte[]> tear(
            SortedMap<String, byte[]> before, SortedMap<String, byte[]> after, byte[] point, SimRandom random) {
        List<Map.Entry<String, byte[]>> changed = after.entrySet().stream()
                .filter(file -> !Arrays.equals(file.getValue(), before.get(file.getKey())))
                .toList();
        SortedMap<String, byte[]> torn = new TreeMap<>(before);
        torn.putAll(after);
        for (Map.Entry<String, byte[]> file : changed) {
            byte[] old = before.get(file.getKey());
            byte[] content = file.getValue();
            if (old == null) {
                continue;
            }
            if (changed.size() == 1 && Arrays.mismatch(old, content) == old.length) {
                torn.put(file.getKey(), Arrays.copyOf(content, random.nextInt(old.length, content.length + 1)));
                return torn;
            }
            if (holdsOnly(content, point)) {
                torn.put(file.getKey(), old);
                return torn;
            }
        }
        return random.nextBoolean() ? before : after;
    }

    private static boolean holdsOnly(byte[] file, byte[] point) {
        int framing = file.length - point.length;
        for (int at = 0; framing <= MAX_FRAMING_BYTES && at <= framing; at++) {
            if (Arrays.equals(file, at, at + point.length, point, 0, point.length)) {
                return true;
            }
        }
        return false;
    }
}
