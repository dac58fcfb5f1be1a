package dev.huck.common;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.LocalPaths;
import dev.huck.raft.api.spi.BackupStore;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Recognizes paths that can't mean what they say, such as {@code s3://bucket} or {@code ~/backups}. Java would take them for
 * local folders named {@code s3:} and {@code ~}.
 */
public final class PathNames {
    /** A {@link Path} keeps only one slash of a URL. A single letter before the colon is a Windows drive. */
    private static final Pattern REMOTE = Pattern.compile("^\\s*[\\w+.@-]{2,}:[/\\\\]|\\w\\w://");

    private static final Pattern HOME = Pattern.compile("^\\s*~[\\w.-]*([/\\\\]|$)");
    /** A dollar sign within a word is an ordinary character, unless a name in capitals follows. */
    private static final Pattern SHELL_VARIABLE =
            Pattern.compile("\\$[{(]|(?<![\\p{L}\\p{N}])\\$[A-Za-z_]|\\$[A-Z_]{2,}\\b");

    private static final Pattern WINDOWS_VARIABLE = Pattern.compile("%[A-Za-z_]\\w*%");
    /** Without such a percent sign, a name is URL-encoded, as the default directory of a node is. */
    private static final Pattern UNENCODED_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

    private PathNames() {}

    /**
     * Tells why a path must be refused. A path that has data is accepted, because earlier releases have accepted it.
     *
     * @param path as the user wrote it
     * @return the reason, and what to write instead; null if the path may be used
     */
    public static @Nullable String refusal(String path) {
        String mistake = mistake(path);
        return mistake == null || LocalPaths.hasData(path) ? null : mistake;
    }

    /**
     * Like {@link #refusal}, for the path of a backup, which may also name a place in a store.
     *
     * @param path from {@link BackupStore#path}, or any other path
     * @return the reason, and what to write instead; null if the path may be used
     */
    public static @Nullable String refusalForBackup(Path path) {
        try {
            return BackupStore.locate(path).isPresent() ? null : refusal(path.toString());
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    /** Returns the text for a {@link BackupStore#path}: the URL, or the local path. */
    public static String describe(Path backup) {
        return BackupStore.locate(backup).map(Object::toString).orElseGet(backup::toString);
    }

    /**
     * Checks the paths of a node, and warns of those that are accepted only because they have data.
     *
     * @param options the node's options
     * @throws HuckException.StartFailed if a path is refused
     */
    public static void check(Options options) {
        check("directory", options.directory());
        options.backupDirectory().ifPresent(path -> checkBackup("backupDirectory", path));
        options.restore().ifPresent(path -> checkBackup("restore", path));
        options.tlsCert().ifPresent(path -> check("tlsCert", path));
        options.tlsKey().ifPresent(path -> check("tlsKey", path));
        options.tlsCa().ifPresent(path -> check("tlsCa", path));
        options.tlsKeystore().ifPresent(path -> check("tlsKeystore", path));
        options.tlsTruststore().ifPresent(path -> check("tlsTruststore", path));
    }

    private static void checkBackup(String option, Path path) {
        String refusal = refusalForBackup(path);
        if (refusal != null) {
            throw new HuckException.StartFailed(
                    "ERR " + option + " '" + Texts.withoutUrlSecrets(path.toString()) + "': " + refusal, null);
        } else if (BackupStore.locate(path).isEmpty()) {
            check(option, path);
        }
    }

    private static void check(String option, Path path) {
        String mistake = mistake(path.toString());
        if (mistake == null) {
            return;
        }
        String shown = Texts.withoutUrlSecrets(path.toString());
        if (!LocalPaths.hasData(path.toString())) {
            throw new HuckException.StartFailed("ERR " + option + " '" + shown + "': " + mistake, null);
        }
        LoggerFactory.getLogger(PathNames.class)
                .warn(
                        "using the local path {} because it has data; move that data, as {}",
                        path.isAbsolute() ? shown : Path.of("").toAbsolutePath() + "/" + shown,
                        mistake);
    }

    private static @Nullable String mistake(String path) {
        if (REMOTE.matcher(path).find()) {
            return "a URL or a remote path is not supported: mount the storage, and write a local path such as /mnt/huck";
        }
        if (HOME.matcher(path).find()) {
            return "~ is not expanded: write the full path, such as /home/huck/data";
        }
        boolean hasVariable = SHELL_VARIABLE.matcher(path).find()
                || (WINDOWS_VARIABLE.matcher(path).find()
                        && UNENCODED_PERCENT.matcher(path).find());
        return hasVariable ? "variables are not expanded: write the full path, such as /var/lib/huck" : null;
    }
}
