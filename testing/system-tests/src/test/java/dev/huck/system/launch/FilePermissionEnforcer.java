package dev.huck.system.launch;

import dev.huck.harness.RequiredPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Sets file permissions, and starts programs so that the permissions apply even to root. */
final class FilePermissionEnforcer {
    /** The Linux capabilities that let root ignore file permissions. */
    private static final String DROPPED_CAPABILITIES = "-dac_override,-dac_read_search";

    private static final List<List<String>> COMMAND_PREFIXES = List.of(
            List.of(), List.of("setpriv", "--bounding-set", DROPPED_CAPABILITIES, "--inh-caps", DROPPED_CAPABILITIES));

    private FilePermissionEnforcer() {}

    /**
     * Returns a command prefix that makes a program obey file permissions. Skips the test if no prefix works.
     *
     * @param folder receives an unreadable probe file
     */
    static List<String> commandPrefix(Path folder) throws Exception {
        Path closed = Files.createFile(folder.resolve("closed"));
        set(closed, "---------");
        for (List<String> prefix : COMMAND_PREFIXES) {
            if ((prefix.isEmpty() || RequiredPrograms.exists(prefix.get(0))) && !canRead(prefix, closed)) {
                return prefix;
            }
        }
        RequiredPrograms.skip(
                "root may read everything, and setpriv, which can take that from a process, is not there or fails");
        throw new AssertionError("skipped");
    }

    private static boolean canRead(List<String> prefix, Path file) throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("sh", "-c", "cat \"$0\" || exit 7", file.toString()));
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor() != 7; // 7 means that the shell started and could not read the file
    }

    /** Sets permissions in the notation of ls, and returns the previous permissions. */
    static String set(Path path, String mode) throws IOException {
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        return PosixFilePermissions.toString(before);
    }
}
