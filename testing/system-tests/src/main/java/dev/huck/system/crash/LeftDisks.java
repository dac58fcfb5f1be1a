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

/** Disks that a run which was killed has left behind. Names hold the id of the process that made them. */
final class LeftDisks {
    private static final Pattern NAME = Pattern.compile("huck-crash-(\\d+)-\\d+(\\.img)?");
    private static final Path PROCESSES = Path.of("/proc");
    private static final Path MOUNTS = PROCESSES.resolve("mounts");

    private LeftDisks() {}

    /** A name for a disk of this process. */
    static String name(int number) {
        return "huck-crash-" + ProcessHandle.current().pid() + "-" + number;
    }

    /** Ends who still uses disks whose maker is dead, and unmounts them; their files stay. */
    static void sweep() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(MOUNTS));
        Collections.reverse(lines); // what is within another mount came later
        for (String line : lines) {
            Path mount = Path.of(line.split(" ")[1].replace("\\040", " "));
            if (isLeft(mount)) {
                try {
                    Kernel.thaw(mount);
                } catch (IOException e) {
                    // It was not frozen.
                }
                endUsers(mount);
                try {
                    Shell.run("umount", mount.toString());
                } catch (IOException e) {
                    if (Files.readAllLines(MOUNTS).contains(line)) {
                        throw e;
                    } // Another run has swept at the same time.
                }
            }
        }
        try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
            for (Path device : devices.toList()) {
                Path file = device.resolve("loop/backing_file");
                if (Files.exists(file)
                        && isLeft(Path.of(Files.readString(file).strip().replace(" (deleted)", "")))) {
                    Shell.run("losetup", "-d", "/dev/" + device.getFileName());
                }
            }
        }
    }

    /** Whether it is a disk of a dead process, its image, or the folder that it is in. */
    static boolean isLeft(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        return name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
    }

    /** Kills every process that has a file open there. */
    private static void endUsers(Path mount) {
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
            // It has just ended, or is somebody else's.
        }
        return false;
    }
}
