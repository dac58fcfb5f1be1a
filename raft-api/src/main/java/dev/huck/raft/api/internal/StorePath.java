package dev.huck.raft.api.internal;

import dev.huck.raft.api.spi.BackupStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A key of a {@link BackupStore} as a path, so that the same code reads folders and stores. An absolute path prints as its URL. */
public final class StorePath implements Path {
    private static final Pattern URL = Pattern.compile("([a-zA-Z][a-zA-Z0-9+.-]+)://([^/]*)(.*)");
    private static final Pattern REFUSED = Pattern.compile("[@?#$\\\\\\p{Cntrl}]|/\\.\\.?(/|$)");

    private final StoreFileSystem system;
    private final boolean isAbsolute;
    private final List<String> names;
    /** What the listing that has returned this path said about it, which saves a request. */
    private final BackupStore.@Nullable Item listed;

    StorePath(StoreFileSystem system, boolean isAbsolute, List<String> names, BackupStore.@Nullable Item listed) {
        this.system = system;
        this.isAbsolute = isAbsolute;
        this.names = List.copyOf(names);
        this.listed = listed;
    }

    /** Whether a text is a URL, unless an earlier release has taken it for a local folder, and has left data there. */
    public static boolean isUrl(String location) {
        return URL.matcher(location).matches() && !PathNames.hasData(location);
    }

    /** Implements {@link BackupStore#path}. */
    public static Path parse(String location) {
        Matcher url = URL.matcher(location);
        if (!url.matches() || !isUrl(location)) {
            return Path.of(location);
        }
        if (REFUSED.matcher(location).find()) {
            throw new IllegalArgumentException(
                    "a URL of backups can't have credentials, a query, variables or '..': write it as s3://bucket/prefix");
        }
        return StoreFileSystem.of(url.group(1).toLowerCase(Locale.ROOT), url.group(2))
                .getPath("/" + url.group(3));
    }

    public BackupStore store() {
        return system.store();
    }

    public String key() {
        return String.join("/", names);
    }

    public StorePath child(BackupStore.Item item) {
        return new StorePath(system, isAbsolute, followedBy(List.of(item.name())), item);
    }

    Optional<BackupStore.Item> find() throws IOException {
        if (names.isEmpty()) {
            return Optional.of(BackupStore.Item.folder(""));
        }
        return listed == null ? store().find(key()) : Optional.of(listed);
    }

    private List<String> followedBy(List<String> more) {
        return Stream.concat(names.stream(), more.stream()).toList();
    }

    private StorePath with(boolean absolute, List<String> otherNames) {
        return new StorePath(system, absolute, otherNames, null);
    }

    @Override
    public Path normalize() {
        List<String> kept = new ArrayList<>();
        for (String name : names) {
            if (name.equals("..")) {
                if (!kept.isEmpty()) {
                    kept.remove(kept.size() - 1);
                }
            } else if (!name.equals(".")) {
                kept.add(name);
            }
        }
        return with(isAbsolute, kept);
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        system.provider().checkAccess(this);
        return toAbsolutePath().normalize();
    }

    @Override
    public FileSystem getFileSystem() {
        return system;
    }

    @Override
    public boolean isAbsolute() {
        return isAbsolute;
    }

    @Override
    public @Nullable Path getRoot() {
        return isAbsolute ? with(true, List.of()) : null;
    }

    @Override
    public @Nullable Path getFileName() {
        return names.isEmpty() ? null : getName(names.size() - 1);
    }

    @Override
    public @Nullable Path getParent() {
        return names.size() < (isAbsolute ? 1 : 2) ? null : with(isAbsolute, names.subList(0, names.size() - 1));
    }

    @Override
    public int getNameCount() {
        return names.size();
    }

    @Override
    public Path getName(int index) {
        return subpath(index, index + 1);
    }

    @Override
    public Path subpath(int from, int to) {
        return with(false, names.subList(from, to));
    }

    @Override
    public boolean startsWith(Path other) {
        return other.getNameCount() <= names.size()
                && with(isAbsolute, names.subList(0, other.getNameCount())).equals(other);
    }

    @Override
    public boolean endsWith(Path other) {
        return equals(other)
                || (other.getNameCount() <= names.size()
                        && subpath(names.size() - other.getNameCount(), names.size())
                                .equals(other));
    }

    @Override
    public Path resolve(Path other) {
        return other.isAbsolute() ? other : with(isAbsolute, followedBy(((StorePath) other).names));
    }

    @Override
    public Path relativize(Path other) {
        throw StoreFileSystem.unsupported("relativize");
    }

    @Override
    public URI toUri() {
        return URI.create(toAbsolutePath().toString().replace("%", "%25").replace(" ", "%20"));
    }

    @Override
    public Path toAbsolutePath() {
        return with(true, names);
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw StoreFileSystem.unsupported("register");
    }

    @Override
    public int compareTo(Path other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StorePath path
                && system.equals(path.system)
                && isAbsolute == path.isAbsolute
                && names.equals(path.names);
    }

    @Override
    public int hashCode() {
        return names.hashCode();
    }

    @Override
    public String toString() {
        return isAbsolute ? system + "/" + key() : key();
    }
}
