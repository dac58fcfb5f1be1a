package dev.huck.raft.api.spi;

import dev.huck.raft.api.internal.LocalPaths;
import dev.huck.raft.api.spi.BackupStore.Location;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the store that a URL names. A local folder that has the same name and has data is no URL. */
final class BackupUrls {
    private static final Pattern URL = Pattern.compile("([a-zA-Z][a-zA-Z0-9+.-]+)://([^/]*).*");

    /** A {@link Path} keeps only one slash of a URL. A URL of a file has no bucket. */
    private static final Pattern PATH = Pattern.compile("(?is)(?:(file):|([a-z][a-z0-9+.-]+):/([^/]+))(?:/(.*))?");

    private static final Pattern REFUSED = Pattern.compile("[@?#$\\\\\\p{Cntrl}]|/\\.\\.?(/|$)");
    private static final Map<String, BackupStore> BY_BUCKET_URL = new ConcurrentHashMap<>();

    private BackupUrls() {}

    static Path toPath(String location) {
        Matcher url = URL.matcher(location);
        if (url.matches() && !LocalPaths.hasData(location)) {
            String scheme = url.group(1).toLowerCase(Locale.ROOT);
            check(location);
            BackupStoreProvider provider = provider(scheme)
                    .orElseThrow(() -> new IllegalArgumentException("no backup store is installed for " + scheme
                            + ":// URLs: "
                            + (scheme.equals("s3") ? "add the module backup-s3" : "use s3://bucket/prefix")
                            + ", or mount the storage, and write a local path such as /mnt/huck"));
            open(provider, url.group(2)); // This checks the name of the bucket.
        }
        return Path.of(location);
    }

    static Optional<Location> locate(Path path) {
        Matcher url = PATH.matcher(path.toString());
        if (!url.matches() || LocalPaths.hasData(path.toString())) {
            return Optional.empty();
        }
        String scheme = Objects.requireNonNullElse(url.group(1), url.group(2)).toLowerCase(Locale.ROOT);
        String bucket = Objects.requireNonNullElse(url.group(3), "");
        return provider(scheme).map(provider -> {
            check(path.toString());
            return new Location(
                    scheme + "://" + bucket, open(provider, bucket), Objects.requireNonNullElse(url.group(4), ""));
        });
    }

    private static void check(String url) {
        if (REFUSED.matcher(url).find()) {
            throw new IllegalArgumentException(
                    "a URL of backups can't have credentials, a query, variables or '..': write it as s3://bucket/prefix");
        }
    }

    private static Optional<BackupStoreProvider> provider(String scheme) {
        return ServiceLoader.load(BackupStoreProvider.class, BackupStoreProvider.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.scheme().equals(scheme))
                .findFirst();
    }

    private static BackupStore open(BackupStoreProvider provider, String bucket) {
        return BY_BUCKET_URL.computeIfAbsent(provider.scheme() + "://" + bucket, url -> provider.open(bucket));
    }
}
