package dev.huck.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Reads the properties of the host that affect benchmark results, and finds free ports on it. */
public final class BenchmarkHost {
    /** The placeholder for a value that can't be determined. */
    public static final String UNKNOWN = "unknown";

    private BenchmarkHost() {}

    /**
     * Returns the Git commit of a folder, with {@code -dirty} if files are modified, or "unknown" outside a repository.
     */
    public static String commit(Path folder) {
        return firstOutputLine(
                "git",
                "--no-optional-locks",
                "-C",
                folder.toString(),
                "describe",
                "--always",
                "--dirty",
                "--exclude=*");
    }

    /** Describes the host's processors, memory, system and load, and the disk that holds a folder. */
    public static Map<String, String> describe(Path folder) throws IOException {
        Map<String, String> about = new LinkedHashMap<>();
        about.put(
                "processors", Runtime.getRuntime().availableProcessors() + " x " + line("/proc/cpuinfo", "model name"));
        about.put("memory", line("/proc/meminfo", "MemTotal"));
        about.put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        about.put(
                "disk",
                Files.getFileStore(folder).type() + " on "
                        + Files.getFileStore(folder).name());
        about.put("Java", Runtime.version().toString());
        about.put("load before", firstOutputLine("uptime").replaceFirst(".*load average: ", ""));
        return about;
    }

    /** Returns free ports on the loopback interface. */
    public static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    static int freePort() throws IOException {
        return freePorts(1).get(0);
    }

    /** Returns the first of some consecutive free ports on the loopback interface. */
    static int freeRange(int count) throws IOException {
        while (true) {
            int first = freePort();
            if (IntStream.range(first, first + count).allMatch(BenchmarkHost::isFree)) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    /** The first line that a program prints, or "unknown" if it does not run. */
    public static String firstOutputLine(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return printed.lines().findFirst().orElse(UNKNOWN).strip();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** Flushes pending writes to disk, so that they do not slow down the next measurement. */
    public static void sync(Path folder) {
        firstOutputLine("sync", "-f", folder.toString());
    }

    /** Memory available without taking it from other programs, in megabytes. */
    public static long availableMb() throws IOException {
        return Long.parseLong(line("/proc/meminfo", "MemAvailable").replace(" kB", "")) / 1024;
    }

    /** Returns the value from a file's line such as {@code MemTotal: 16 kB}. */
    private static String line(String file, String name) throws IOException {
        if (!Files.exists(Path.of(file))) {
            return UNKNOWN;
        }
        return Files.readString(Path.of(file))
                .lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(UNKNOWN);
    }
}
