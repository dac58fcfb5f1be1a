package dev.huck.example.clone;

import dev.huck.harness.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** What was released, as it is kept in the folder {@code released}. */
final class Release {
    private static final Path FOLDER = Path.of(System.getProperty("huck.home", ".."), "released")
            .toAbsolutePath()
            .normalize();
    /** The newest version of the peer protocol that it speaks. */
    static final String PROTOCOL = "2";

    private Release() {}

    /** A text of it. */
    static List<String> lines(String name) throws IOException {
        return Files.readAllLines(FOLDER.resolve(name));
    }

    /** Puts the directory of a node that it wrote, with that log store, where it can be opened. */
    static void unpack(String store, Path directory) throws IOException {
        try (InputStream file = Files.newInputStream(FOLDER.resolve(store + ".zip"));
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    Files.createDirectories(path.getParent());
                    Files.copy(zip, path);
                }
            }
        }
    }

    /** The command that starts a node of it, all of it as it was. */
    static List<String> node() throws IOException {
        List<Path> jars = new ArrayList<>(jars(FOLDER, jar -> true));
        jars.addAll(jars(FOLDER.resolve("target/lib"), jar -> true));
        return command(jars);
    }

    /** A program, a log store and a transport of it, on the API and the engine of this build. */
    static List<String> nodeOnThisEngine() throws IOException {
        List<Path> jars = new ArrayList<>(jars(FOLDER, jar -> !jar.matches("raft-(api|core).jar")));
        jars.addAll(jars(FOLDER.resolve("target/lib"), jar -> true));
        jars.addAll(jars(Path.of(System.getProperty("huck.app.lib")), jar -> jar.matches("raft-(api|core)-.*")));
        return command(jars);
    }

    private static List<Path> jars(Path folder, Predicate<String> wanted) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .filter(file -> wanted.test(file.getFileName().toString()))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> command(List<Path> jars) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(NodeProcess.QUICK_JVM.split(" ")));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("-cp");
        command.add(jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        command.add("dev.huck.example.clone.Clone");
        return command;
    }
}
