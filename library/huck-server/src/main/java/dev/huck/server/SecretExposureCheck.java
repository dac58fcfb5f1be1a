package dev.huck.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about secrets that other users of this host can read, in the process list or in world-readable files.
 *
 * @param arguments the names of the secrets on this process's command line. The launchers in {@code bin} hide secrets,
 *     but a program that is started directly with {@code java} can't
 * @param given all settings
 */
record SecretExposureCheck(List<String> arguments, Map<String, SettingValue> given) {
    private static final Logger LOG = LoggerFactory.getLogger(SecretExposureCheck.class);
    private static final Set<String> FILES = Set.of(
            Setting.AUTH_FILE.longName(),
            Setting.PEER_SECRET_FILE.longName(),
            Setting.PEER_SECRET_BEFORE_FILE.longName(),
            Setting.TLS_KEY.longName(),
            Setting.TLS_KEYSTORE.longName(),
            Setting.TLS_KEYSTORE_PASSWORD_FILE.longName(),
            Setting.TLS_TRUSTSTORE_PASSWORD_FILE.longName());

    void warn() {
        for (String name : arguments) {
            LOG.warn(
                    "every user of this machine can see --{} in the list of processes; use the environment variable"
                            + " {}{} instead",
                    name,
                    ResolvedSettings.variable(name),
                    FILES.contains(name + "-file") ? " or --" + name + "-file" : "");
        }
        Set<String> files = new LinkedHashSet<>();
        given.forEach((name, value) -> {
            if (FILES.contains(name)) {
                files.add(value.value());
            } else if (value.secret() && value.source() == SettingSource.FILE) {
                files.add(value.origin().replaceFirst(":\\d+$", ""));
            }
        });
        for (String file : files) {
            if (isWorldReadable(file)) {
                LOG.warn(
                        "every user of this machine can read {}, which contains a secret; prevent that with chmod o-r",
                        file);
            }
        }
    }

    private static boolean isWorldReadable(String file) {
        try {
            return Files.getPosixFilePermissions(Path.of(file)).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
            // A missing file is reported elsewhere. Windows has no POSIX permissions, so there is no warning there.
            return false;
        }
    }
}
