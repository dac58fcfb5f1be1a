package dev.huck.system.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds and unmounts the disks that a killed run left behind. A disk's name contains the pid of the process that
 * created it.
 */
final class OrphanedLoopDeviceCleaner {
    private static final Pattern NAME = Pattern.compile("huck-crash-(\\d+)-\\d+(\\.img)?");
    private static final Path PROCESSES = Path.of("/proc");
    private static final Path MOUNTS = PROCESSES.resolve("mounts");

    private OrphanedLoopDeviceCleaner() {}

    /** Returns the name for a disk of this process. */
    static String name(int number) {
        return "huck-crash-" + ProcessHandle.current().pid() + "-" + number;
    }

    /** Kills the processes that still use a disk whose creator is dead, and unmounts the disk. The image files stay. */
    static void unmountAll() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(MOUNTS));
        Collections.reverse(lines); // nested mounts are listed later and must be unmounted first
        for (String line : lines) {
            Path mount = Path.of(line.split(" ")[1].replace("\\040", " "));
            if (isOrphaned(mount)) {
                try {
                    FileSystemIoctls.thaw(mount);
                } catch (IOException e) {
                    // The file system was not frozen.
                }
                killUsers(mount);
                try {
                    SystemProgramRunner.run("umount", mount.toString());
                } catch (IOException e) {
                    if (Files.readAllLines(MOUNTS).contains(line)) {
                        throw e;
                    } // A concurrent run has unmounted the disk.
                }
            }
        }
        try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
            for (Path device : devices.toList()) {
                Path file = device.resolve("loop/backing_file");
                if (Files.exists(file)
                        && isOrphaned(Path.of(Files.readString(file).strip().replace(" (deleted)", "")))) {
                    SystemProgramRunner.run("losetup", "-d", "/dev/" + device.getFileName());
                }
            }
        }
    }

    /** Whether the path is a mount point, disk image or mount folder that a dead process created. */
    static boolean isOrphaned(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        return name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
    }

    /** Kills every process that has a file open below the mount point. */
    private static void killUsers(Path mount) {
        List<ProcessHandle> users = ProcessHandle.allProcesses()
                .filter(process -> uses(process, mount))
                .toList();
        users.forEach(ProcessHandle::destroyForcibly);
        users.forEach(process -> process.onExit().join());
    }

    private static boolean uses(ProcessHandle process, Path mount) {
        try (Stream<Path> files = Files.list(PROCESSES.resolve(process.pid() + "/fd"))) {
            for (Path file : files.toList()) {
                if (Files.isSymbolicLink(file) && Files.readSymbolicLink(file).startsWith(mount)) {
                    return true;
                }
            }
        } catch (IOException e) {
            // The process has just exited, or belongs to another user.
        }
        return false;
    }
}
