package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.engine.Replicator;
import dev.huck.raft.core.testing.EngineSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The packages of raft-runtime and raft-core form layers: a package uses only the packages below it. */
@Tag("ci")
class CorePackageLayersTest {
    private static final String ROOT = "dev.huck.raft.core.";
    private static final Pattern IMPORT =
            Pattern.compile("\nimport (?:static )?" + Pattern.quote(ROOT) + "([a-z.]+\\.[A-Z]\\w*)");

    /** The top-level packages that each one may use. The server and the replica meet only in {@code engine}. */
    private static final Map<String, Set<String>> ALLOWED = Map.ofEntries(
            allow("model", ""),
            allow("platform", "model"),
            allow("engine", "model platform"),
            allow("server", "model platform engine"),
            allow("backup", "model platform engine server"),
            allow("group", "model platform engine server backup"),
            allow("runtime", "model platform engine server backup group"),
            allow("consensus", "model"),
            allow("replica", "model platform consensus engine"),
            allow("offline", "model platform consensus server replica backup"),
            allow("node", "model platform engine server backup group runtime consensus replica offline"));

    /** All packages that contain classes, from the bottom to the top. */
    private static final List<String> ORDER = List.of(
            """
            model.coverage model.cluster model.entry model.group model.message
            platform.logging platform.env platform.storage platform.memory platform.jvm
            consensus consensus.invariant
            engine engine.clock engine.reply
            server.request server.proxy
            server.acl server.catalog server.session server.feed server.program server.machine server.divergence server.queue server.pubsub
            server.blocking server.forwarding server.proposal server.apply server.connection server.command
            replica.recovery replica.wire replica.peer replica.bootstrap replica.monitor replica.membership
            replica.loop
            backup offline
            group.env group.connection group.relay group.routing group.placement group.memory group.shard group.health group
            runtime node"""
                    .split("\\s+"));

    private static final Set<Reference> references = new HashSet<>();

    /** One top-level class uses another. Both names are relative to {@link #ROOT}. */
    private record Reference(String from, String to) {}

    /** Reads imports as well as class files, which lack inlined constants and the types that only javadoc names. */
    @BeforeAll
    static void findReferences() throws IOException {
        for (JavaClass each : EngineSources.classes()) {
            Optional<Path> source = EngineSources.find(topLevelName(each).replace('.', '/') + ".java");
            if (!each.getName().startsWith(ROOT) || each.getName().endsWith("package-info") || source.isEmpty()) {
                continue;
            }
            String from = topLevelName(each).substring(ROOT.length());
            references.add(new Reference(from, from));
            for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                String to = topLevelName(dependency.getTargetClass().getBaseComponentType());
                if (to.startsWith(ROOT)) {
                    references.add(new Reference(from, to.substring(ROOT.length())));
                }
            }
            IMPORT.matcher(Files.readString(source.get()))
                    .results()
                    .forEach(found -> references.add(new Reference(from, found.group(1))));
        }
        assertTrue(references.size() > 1000, "only " + references.size() + " references were found");
    }

    @Test
    void everyPackageHasAPlaceInTheOrder() {
        Set<String> found = new TreeSet<>();
        references.forEach(each -> found.add(packageOf(each.from())));
        assertEquals(new TreeSet<>(ORDER), found);
    }

    @Test
    void noPackageUsesAPackageAboveIt() {
        assertEquals(
                List.of(),
                references.stream()
                        .filter(each -> ORDER.indexOf(packageOf(each.to())) > ORDER.indexOf(packageOf(each.from())))
                        .toList());
    }

    @Test
    void topLevelPackagesUseOnlyTheAllowedPackages() {
        assertEquals(
                List.of(),
                references.stream()
                        .filter(each -> !topOf(each.from()).equals(topOf(each.to())))
                        .filter(each -> !ALLOWED.get(topOf(each.from())).contains(topOf(each.to())))
                        .toList());
    }

    /** The messages between servers share their package with Raft's messages. */
    @Test
    void serverUsesNoRaftMessage() {
        Set<String> messages = new TreeSet<>();
        for (Reference each : references) {
            if (Set.of("server", "engine").contains(topOf(each.from()))
                    && packageOf(each.to()).equals("model.message")) {
                messages.add(each.to());
            }
        }
        assertEquals(
                Set.of("model.message.DigestMessage", "model.message.ForwardingMessage", "model.message.PeerMessage"),
                messages);
    }

    @Test
    void seamHasAtMostFortyFiveMethodsAndNoneNamesAClient() {
        List<String> methods = Stream.of(Replicator.class, ReplicatedMachine.class, ClusterAdmin.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .map(Object::toString)
                .toList();
        assertTrue(methods.size() <= 45, methods.size() + " methods");
        assertEquals(
                List.of(),
                methods.stream()
                        .filter(method -> method.matches(".*(Client|Connection|Blocked).*"))
                        .toList());
    }

    private static Map.Entry<String, Set<String>> allow(String user, String used) {
        return Map.entry(user, Set.of(used.split(" ")));
    }

    private static String topLevelName(JavaClass type) {
        return type.getName().replaceAll("\\$.*", "");
    }

    private static String packageOf(String className) {
        return className.substring(0, className.lastIndexOf('.'));
    }

    private static String topOf(String className) {
        return className.substring(0, className.indexOf('.'));
    }
}
