package dev.huck.system.campaign;

import dev.huck.raft.testkit.planted.PlantedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Nodes in processes of their own with a known bug in their engine: does anybody see it? */
public final class PlantedNodes {
    private PlantedNodes() {}

    /**
     * Compiles the bug.
     *
     * @param home the project's folder, for the sources
     * @param folder for the classes
     * @param bug its name
     * @return the flag for the nodes' JVMs that brings it in
     */
    public static String flag(Path home, Path folder, String bug) throws IOException {
        Path classes = folder.toAbsolutePath();
        for (Map.Entry<String, byte[]> type :
                new PlantedRun(home, 1, System.out).classes(bug).entrySet()) {
            Path file = classes.resolve(type.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, type.getValue());
        }
        return "--patch-module=dev.huck.raft.core=" + classes;
    }
}
