package dev.huck.system.campaign;

import dev.huck.simulator.planted.PlantedBugRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Plants a known bug in the engine of node processes, to test whether a campaign detects the bug. */
public final class PlantedBugPatch {
    private PlantedBugPatch() {}

    /**
     * Compiles the engine's classes with the bug planted.
     *
     * @param home the repository root, which holds the sources
     * @param folder receives the compiled classes
     * @param bug the name of the planted bug
     * @return the JVM flags that patch the classes into a node, one for each module that has such a class
     */
    public static String compileToJvmFlags(Path home, Path folder, String bug) throws IOException {
        Set<String> flags = new TreeSet<>();
        for (Map.Entry<String, byte[]> type :
                new PlantedBugRunner(home, 1, System.out).classes(bug).entrySet()) {
            Path name = Path.of(type.getKey().replace('.', '/') + ".class");
            String module =
                    type.getKey().startsWith("dev.huck.raft.core.") ? "dev.huck.raft.core" : "dev.huck.raft.runtime";
            Path classes = folder.toAbsolutePath().resolve(module);
            Files.createDirectories(classes.resolve(name).getParent());
            Files.write(classes.resolve(name), type.getValue());
            flags.add("--patch-module=" + module + "=" + classes);
        }
        return String.join(" ", flags);
    }
}
