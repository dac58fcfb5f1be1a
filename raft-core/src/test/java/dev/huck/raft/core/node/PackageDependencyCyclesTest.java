package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The packages of all modules' main sources have no cycles. */
class PackageDependencyCyclesTest {
    private static final Path PROJECT = Path.of(System.getProperty("huck.home"));

    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
    private static final Pattern IMPORT = Pattern.compile("\nimport (?:static )?(dev\\.huck[a-z0-9.]*)\\.[A-Z]");

    @Test
    void noPackageIsPartOfAnImportCycle() throws IOException {
        Map<String, Set<String>> imports = importsByPackage();
        assertTrue(
                imports.keySet().containsAll(List.of("dev.huck.raft.api", "dev.huck.server", "dev.huck.bench.peers")),
                "the other modules were not found");
        Set<String> inCycles = new TreeSet<>(imports.keySet());
        inCycles.removeIf(name -> !reachable(name, imports).contains(name));
        assertEquals(Set.of(), inCycles);
    }

    private static Set<String> reachable(String from, Map<String, Set<String>> imports) {
        Set<String> reached = new HashSet<>();
        Deque<String> next = new ArrayDeque<>(imports.get(from));
        while (!next.isEmpty()) {
            String name = next.remove();
            if (reached.add(name)) {
                next.addAll(imports.getOrDefault(name, Set.of()));
            }
        }
        return reached;
    }

    /** Takes the modules from the parent pom, so that a module is found in whatever folder it lies. */
    private static Map<String, Set<String>> importsByPackage() throws IOException {
        Map<String, Set<String>> imports = new TreeMap<>();
        List<Path> sourceFolders = MODULE.matcher(Files.readString(PROJECT.resolve("pom.xml")))
                .results()
                .map(module -> PROJECT.resolve(module.group(1)).resolve("src/main/java"))
                .filter(Files::isDirectory)
                .toList();
        for (Path sources : sourceFolders) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    String name =
                            sources.relativize(file.getParent()).toString().replace('/', '.');
                    Set<String> imported = imports.computeIfAbsent(name, none -> new HashSet<>());
                    IMPORT.matcher(Files.readString(file)).results().forEach(found -> imported.add(found.group(1)));
                    imported.remove(name);
                }
            }
        }
        return imports;
    }
}
