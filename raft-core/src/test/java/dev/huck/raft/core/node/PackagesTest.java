package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

/** The packages of all modules' main sources are small, and have no cycles. */
class PackagesTest {
    /** A newcomer should see at one glance what is in a package. Includes {@code package-info.java}. */
    private static final int MOST_FILES = 26;
    /** Programs are compiled against these, so their classes can't move. */
    private static final Set<String> RELEASED = Set.of("dev.huck.raft.api", "dev.huck.raft.api.spi");

    private static final Pattern IMPORT = Pattern.compile("\nimport (?:static )?(dev\\.huck[a-z0-9.]*)\\.[A-Z]");

    @Test
    void noPackageHasTooManyFiles() throws IOException {
        Map<String, Integer> large = new TreeMap<>();
        packages().forEach((name, files) -> {
            if (files.size() > MOST_FILES) {
                large.put(name, files.size());
            }
        });
        assertEquals(Map.of(), large, "split these by concept");
    }

    @Test
    void noPackageImportsItselfThroughOthers() throws IOException {
        Map<String, Set<String>> imports = new TreeMap<>();
        for (Map.Entry<String, List<Path>> each : packages().entrySet()) {
            Set<String> others = new HashSet<>();
            for (Path file : each.getValue()) {
                IMPORT.matcher(Files.readString(file)).results().forEach(found -> others.add(found.group(1)));
            }
            others.remove(each.getKey());
            imports.put(each.getKey(), others);
        }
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

    /** The source files of each package. Looks into no {@code target}, where other modules are being built meanwhile. */
    private static Map<String, List<Path>> packages() throws IOException {
        Map<String, List<Path>> packages = new TreeMap<>();
        List<Path> modules = new ArrayList<>(List.of(Path.of("../examples/guide")));
        for (String parent : List.of("..", "../testing")) {
            try (Stream<Path> folders = Files.list(Path.of(parent))) {
                folders.forEach(modules::add);
            }
        }
        for (Path module : modules) {
            Path sources = module.resolve("src/main/java");
            if (!Files.isDirectory(sources)) {
                continue;
            }
            try (Stream<Path> files = Files.walk(sources)) {
                files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("module-info.java"))
                        .forEach(file -> {
                            String folder = sources.relativize(file.getParent()).toString();
                            packages.computeIfAbsent(folder.replace('/', '.'), none -> new ArrayList<>())
                                    .add(file);
                        });
            }
        }
        assertTrue(packages.keySet().containsAll(RELEASED), "the other modules were not found");
        packages.keySet().removeAll(RELEASED);
        return packages;
    }
}
