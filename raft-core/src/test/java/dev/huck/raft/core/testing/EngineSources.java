package dev.huck.raft.core.testing;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.runtime.node.AbstractNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The main sources and classes of raft-core and raft-runtime, for the tests of rules that hold in both. */
public final class EngineSources {
    private static final List<Path> FOLDERS =
            List.of(Path.of("src/main/java"), Path.of("../library/raft-runtime/src/main/java"));

    private EngineSources() {}

    /** Returns the file or folder with this path in either module's source folder. */
    public static Optional<Path> find(String path) {
        return FOLDERS.stream()
                .map(folder -> folder.resolve(path))
                .filter(Files::exists)
                .findFirst();
    }

    /** Returns all source files, sorted. */
    public static List<Path> files() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path folder : FOLDERS) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
            }
        }
        return sources;
    }

    public static JavaClasses classes() {
        return new ClassFileImporter()
                .importUrls(Stream.of(RaftNode.class, AbstractNode.class)
                        .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                        .toList());
    }
}
