package dev.huck.released;

import dev.huck.harness.Engine;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The folder with the recorded files of one release. {@code testing/released/README.md} describes the files. */
record RecordedReleaseFiles(Path folder) {
    private static final String CLONE = "dev.huck.example.clone.Clone";

    /** Returns all releases, oldest first. */
    static List<RecordedReleaseFiles> all() {
        return list(RepositoryPaths.resolve("testing/released")).stream()
                .filter(folder -> Files.exists(folder.resolve("release.properties")))
                .map(RecordedReleaseFiles::new)
                .sorted(Comparator.comparingLong(release -> Long.parseLong(release.property("committed"))))
                .toList();
    }

    /** Returns the releases that have a file, oldest first. */
    static List<RecordedReleaseFiles> having(String file) {
        return all().stream().filter(release -> release.has(file)).toList();
    }

    static RecordedReleaseFiles first() {
        return all().get(0);
    }

    static RecordedReleaseFiles newest() {
        return all().get(all().size() - 1);
    }

    static List<RecordedReleaseFiles> olderThanNewest() {
        return all().subList(0, all().size() - 1);
    }

    /** Returns the class path of these tests, which has the jars of the current build. */
    static List<Path> currentClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    /** A file's name without its extension. */
    static String baseName(Path file) {
        String name = file.getFileName().toString();
        return name.substring(0, name.lastIndexOf('.'));
    }

    boolean isNewest() {
        return equals(newest());
    }

    String property(String name) {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(folder.resolve("release.properties"))) {
            properties.load(reader);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty(name);
    }

    List<Path> files(String subfolder) {
        return list(folder.resolve(subfolder));
    }

    boolean has(String file) {
        return Files.exists(folder.resolve(file));
    }

    List<String> lines(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file));
    }

    /** Unpacks the node directory or backup folder {@code data/NAME.zip}. */
    void unpack(String name, Path directory) throws IOException {
        unzip("data/" + name + ".zip", directory);
    }

    void unzip(String file, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(folder.resolve(file)))) {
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

    /** Returns the command line that starts this release's clone. */
    List<String> cloneCommand() {
        return cloneCommand(Engine.HUCK);
    }

    /** Like {@link #cloneCommand()}, with the jars of an engine. */
    List<String> cloneCommand(Engine engine) {
        return javaCommand(jars("jars", engine), CLONE);
    }

    /** Returns the command line that starts this release's coordinator. */
    List<String> coordinatorCommand(Engine engine) {
        return javaCommand(jars("coordinator", engine), "dev.huck.coordination.Coordinator");
    }

    /** Returns the jars of a program that {@code build-release} has built, with those of an engine. */
    List<Path> jars(String program, Engine engine) {
        List<Path> jars = new ArrayList<>(list(build().resolve(program)));
        if (engine == Engine.RATIS) {
            jars.addAll(list(build().resolve("ratis")));
        }
        return jars;
    }

    /** Returns the jars of Apache Ratis. */
    static List<Path> ratisLibraries() {
        return list(RepositoryPaths.resolve("plugins/engine-ratis/target/app/lib")).stream()
                .filter(jar -> baseName(jar).startsWith("ratis-"))
                .toList();
    }

    private Path build() {
        Path built = folder.resolveSibling("target").resolve(toString());
        if (!Files.exists(built)) {
            throw new AssertionError("first run testing/released/build-release " + this);
        }
        return built;
    }

    static List<String> javaCommand(List<Path> jars, String mainClass) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(NodeProcess.FAST_START_JVM_FLAGS.split(" ")));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("-cp");
        command.add(jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        command.add(mainClass);
        return command;
    }

    private static List<Path> list(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
