package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The engine's packages stand in layers: each knows the ones that are named for it, and those stand below it. */
class LayersTest {
    private static final Path SOURCES = Path.of("src/main/java");
    private static final String ENGINE = "dev.huck.raft.core.";

    /** From the bottom to the top. */
    private static final String LAYERS =
            """
            cluster:
            entry: cluster
            message: cluster
            consensus: cluster entry message
            contract: entry message
            check: cluster consensus
            env: cluster
            storage: cluster entry env
            wire: cluster entry message storage
            host: env storage
            memory:
            reply:
            catalog:
            users:
            session: cluster entry users
            machine: cluster contract entry env host message reply session storage users
            service: cluster contract entry env host machine message reply session storage users
            commands: catalog contract entry env host machine reply service storage users
            boot: cluster consensus entry env host storage
            peers: check cluster contract env host message storage wire
            forming: cluster entry env message peers storage
            watch: check cluster consensus contract env host message peers storage
            members: cluster consensus contract env message peers watch
            proposals: cluster consensus contract entry env
            replica: boot cluster consensus contract entry env forming host members message peers proposals reply storage watch wire
            offline: boot cluster consensus entry env host session storage
            node: boot check commands consensus contract env host machine offline peers replica service session storage
            """;

    private static Map<String, Set<String>> layers() {
        Map<String, Set<String>> layers = new LinkedHashMap<>();
        for (String line : LAYERS.lines().toList()) {
            String[] sides = line.split(":");
            Set<String> below = new TreeSet<>(
                    sides.length == 1 ? List.of() : List.of(sides[1].strip().split(" ")));
            assertTrue(layers.keySet().containsAll(below), sides[0] + " may only know packages that stand below it");
            layers.put(sides[0], below);
        }
        return layers;
    }

    /** Not even through others: an engine without Raft brings only what is below the seam. */
    @Test
    void whatServesClientsDoesNotKnowConsensus() {
        Map<String, Set<String>> layers = layers();
        Set<String> known = new TreeSet<>();
        Deque<String> next = new ArrayDeque<>(List.of("machine", "service", "commands"));
        while (!next.isEmpty()) {
            String layer = next.remove();
            if (known.add(layer)) {
                next.addAll(layers.get(layer));
            }
        }
        known.retainAll(Set.of("consensus", "replica", "members", "peers", "watch", "boot", "check", "wire"));
        assertEquals(Set.of(), known);
    }

    /** Machines compare their states by messages of their own. Raft's are in the same package. */
    @Test
    void whatServesClientsKnowsNoMessageOfRaft() {
        Set<String> known = new TreeSet<>();
        for (JavaClass each : classes()) {
            if (Set.of("contract", "machine", "service").contains(layer(each))) {
                each.getDirectDependenciesFromSelf().stream()
                        .map(Dependency::getTargetClass)
                        .filter(target -> "message".equals(layer(target)))
                        .forEach(target -> known.add(target.getName().replaceAll(".*\\.|\\$.*", "")));
            }
        }
        assertEquals(Set.of("Comparison"), known);
    }

    @Test
    void noPackageKnowsWhatStandsAboveIt() {
        Map<String, Set<String>> layers = layers();
        Map<String, Set<String>> wrong = new TreeMap<>();
        for (JavaClass each : classes()) {
            String from = layer(each);
            for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                String to = layer(dependency.getTargetClass().getBaseComponentType());
                if (to == null || to.equals(from)) {
                    continue;
                }
                if (!layers.getOrDefault(from, Set.of()).contains(to)) {
                    wrong.computeIfAbsent(from + " knows " + to, none -> new TreeSet<>())
                            .add(each.getSimpleName() + " -> "
                                    + dependency.getTargetClass().getSimpleName());
                }
            }
        }
        assertEquals(Map.of(), wrong);
    }

    /** Those that only documentation needs, too: class files don't have them. */
    @Test
    void noImportPointsUpwards() throws IOException {
        Map<String, Set<String>> layers = layers();
        Pattern imported = Pattern.compile("import (?:static )?" + Pattern.quote(ENGINE) + "(\\w+)\\.");
        List<String> wrong = new ArrayList<>();
        try (Stream<Path> sources = Files.walk(SOURCES.resolve(ENGINE.replace('.', '/')))) {
            for (Path source :
                    sources.filter(each -> each.toString().endsWith(".java")).toList()) {
                String layer = source.getParent().getFileName().toString();
                Set<String> below = layers.getOrDefault(layer, Set.of());
                for (String line : Files.readAllLines(source)) {
                    Matcher matcher = imported.matcher(line);
                    if (matcher.lookingAt() && !matcher.group(1).equals(layer) && !below.contains(matcher.group(1))) {
                        wrong.add(source.getFileName() + ": " + line);
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    /** Those of the main sources, wherever the tests' stand. */
    private static List<JavaClass> classes() {
        JavaClasses all = new ClassFileImporter()
                .importUrl(RaftNode.class.getProtectionDomain().getCodeSource().getLocation());
        List<JavaClass> own = all.stream()
                .filter(each -> layer(each) != null && Files.exists(source(each)))
                .toList();
        assertTrue(own.size() > 200, own.size() + " classes");
        return own;
    }

    private static Path source(JavaClass each) {
        return SOURCES.resolve(each.getName().replaceAll("\\$.*", "").replace('.', '/') + ".java");
    }

    /** The package below the engine's; null for what is not the engine's. */
    private static String layer(JavaClass each) {
        String name = each.getPackageName() + ".";
        return name.startsWith(ENGINE) && name.length() > ENGINE.length()
                ? name.substring(ENGINE.length(), name.indexOf('.', ENGINE.length()))
                : null;
    }
}
