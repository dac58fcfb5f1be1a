package dev.huck.system.campaign;

import dev.huck.raft.testkit.planted.PlantedBugRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Plants a known bug in the engine of node processes, to test whether a campaign detects the bug. */
public final class PlantedBugPatch {
    private PlantedBugPatch() {}

    /**
     * Compiles the engine's classes with the bug planted.
     *
     * @param home the repository root, which holds the sources
     * @param folder receives the compiled classes
     * @param bug the name of the planted bug
     * @return the JVM flag that patches the classes into a node
     */
    public static String compileToJvmFlag(Path home, Path folder, String bug) throws IOException {
        Path classes = folder.toAbsolutePath();
        for (Map.Entry<String, byte[]> type :
                new PlantedBugRunner(home, 1, System.out).classes(bug).entrySet()) {
            Path file = classes.resolve(type.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, type.getValue());
        }
        return "--patch-module=dev.huck.raft.core=" + classes;
    }
}
