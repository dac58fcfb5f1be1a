package dev.huck.example.clone.migrate;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files from which Redis would load its data: one file, or the files of an {@link AofManifest}. Each file holds a
 * dump, commands, or a dump that commands follow.
 */
final class RedisDataFiles {
    private static final String PART_NAME = ".*\\.\\d+\\.(base\\.rdb|base\\.aof|incr\\.aof)";

    /** The length of the replication marker that {@code redis-cli --rdb -} leaves after a dump. */
    private static final int EOF_MARK_BYTES = 40;

    /** The only file, or the manifest. */
    private final Path path;

    private final List<Path> files;
    private final List<Long> sizes;

    private RedisDataFiles(Path path) {
        this.path = path;
        files = list();
        sizes = currentSizes();
    }

    /** Finds the files, given a file, a manifest, or the folder of a manifest. */
    static RedisDataFiles at(Path given, Set<Omission> without) {
        if (Files.isDirectory(given)) {
            return new RedisDataFiles(manifestIn(given));
        }
        RedisDataFiles files = new RedisDataFiles(given);
        if (given.toString().matches(PART_NAME) || Files.exists(Path.of(given + AofManifest.SUFFIX))) {
            files.requireAcceptedAsPart(without);
        }
        return files;
    }

    /** Refuses a file that is known to be one of several append-only files, unless the operator wants only that one. */
    void requireAcceptedAsPart(Set<Omission> without) {
        if (!without.contains(Omission.MANIFEST)) {
            throw Omission.MANIFEST.refusal(
                    path + " is only one of Redis's append-only files, so it lacks the writes of"
                            + " the others: import the folder with their manifest");
        }
    }

    private static Path manifestIn(Path folder) {
        try (Stream<Path> all = Files.list(folder)) {
            List<Path> manifests = all.filter(RedisDataFiles::isManifest).toList();
            if (manifests.size() != 1) {
                throw new MigrationException(folder + " has " + (manifests.isEmpty() ? "no" : "more than one") + " *"
                        + AofManifest.SUFFIX + " file: name Redis's appendonlydir, a manifest, or a dump");
            }
            return manifests.get(0);
        } catch (IOException e) {
            throw new MigrationException(folder + " is not a folder that can be read");
        }
    }

    private static boolean isManifest(Path file) {
        return file.toString().endsWith(AofManifest.SUFFIX);
    }

    private static void requireReadable(Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new MigrationException(file + " is not a file that can be read");
        }
    }

    boolean hasManifest() {
        return isManifest(path);
    }

    private List<Path> list() {
        requireReadable(path);
        try {
            List<Path> listed = hasManifest() ? AofManifest.files(path) : List.of(path);
            listed.forEach(RedisDataFiles::requireReadable);
            return listed;
        } catch (IOException | InvalidPathException e) {
            throw refusal(path, e);
        }
    }

    private List<Long> currentSizes() {
        return files.stream().map(file -> file.toFile().length()).toList();
    }

    /** Reads all files, and refuses append-only files that have changed since they were found. */
    void read(RdbToCommands dump, AofToCommands log) {
        for (Path file : files) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
                if (beginsWithDump(file, in)) {
                    dump.read(in);
                    if (peek(in, EOF_MARK_BYTES + 1).matches("\\p{XDigit}{" + EOF_MARK_BYTES + "}")) {
                        continue;
                    }
                }
                log.read(in);
            } catch (IOException e) {
                requireUnchanged(log);
                throw refusal(file, e);
            }
        }
        requireUnchanged(log);
    }

    /** Whether the file must begin with a dump. Only a manifest can show that an empty file is complete. */
    private boolean beginsWithDump(Path file, InputStream in) throws IOException {
        String first = peek(in, 1);
        return first.isEmpty() ? !hasManifest() || file.toString().endsWith(".rdb") : !first.matches("[*#]");
    }

    /** A dump alone may change, because Redis replaces a dump as a whole. */
    private void requireUnchanged(AofToCommands log) {
        if ((hasManifest() || log.commands() > 0) && !(sizes.equals(currentSizes()) && files.equals(list()))) {
            throw new MigrationException(
                    "Redis is still writing to " + path + ": stop the writes first, or use follow instead");
        }
    }

    private static String peek(InputStream in, int count) throws IOException {
        in.mark(count);
        byte[] bytes = in.readNBytes(count);
        in.reset();
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static MigrationException refusal(Path file, Exception cause) {
        return new MigrationException(file + " can't be imported: "
                + (cause instanceof EOFException ? "the file is cut off" : MigrationException.reason(cause)));
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
