package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import dev.huck.raft.core.testing.EngineSources;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.Replicator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The packages of raft-runtime and raft-core form layers: a package uses only the packages below it. */
@Tag("ci")
class CorePackageLayersTest {
    private static final Pattern ROOT = Pattern.compile("^dev\\.huck\\.(?:runtime\\.|raft\\.(?=core\\.))");
    private static final Pattern IMPORT = Pattern.compile("\nimport (?:static )?(dev\\.huck[a-z.]+\\.[A-Z]\\w*)");

    private static final String DATA = "coverage cluster entry group.directory message";

    /** The packages that an engine and the server share. They meet only in {@code engine}. */
    private static final String SHARED =
            DATA + " logging env metrics storage snapshot.file memorylog memory disk process engine clock";

    /** All packages that contain classes, from the bottom to the top. */
    private static final List<String> ORDER = words(SHARED + """
                     reply program user request catalog session feed.state blocking.state pubsub.state machine
                    snapshot feed comparison queue pubsub blocking forwarding proposal apply connection
                    group.env health redis command backup
                    group.connection group.relay group.routing group.placement group.memory shard group node
                    core.consensus core.consensus.invariant core.replica.recovery core.replica.wire core.replica.peer
                    core.replica.bootstrap core.replica.monitor core.replica.membership core.replica.loop core.offline core.node""");

    private static final Set<Reference> references = new HashSet<>();

    /** One top-level class uses another. Both names are relative to {@link #ROOT}. */
    private record Reference(String from, String to) {}

    /** Reads imports as well as class files, which lack inlined constants and the types that only javadoc names. */
    @BeforeAll
    static void findReferences() throws IOException {
        for (JavaClass each : EngineSources.classes()) {
            Optional<Path> source = EngineSources.find(topLevelName(each).replace('.', '/') + ".java");
            if (each.getName().endsWith("package-info") || each.getName().equals("module-info") || source.isEmpty()) {
                continue;
            }
            String from = topLevelName(each);
            add(from, from);
            for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                add(from, topLevelName(dependency.getTargetClass().getBaseComponentType()));
            }
            IMPORT.matcher(Files.readString(source.get())).results().forEach(found -> add(from, found.group(1)));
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

    @ParameterizedTest
    @CsvSource({"core.consensus, " + DATA, "core.replica, " + SHARED})
    void engineUsesNothingOfTheServer(String user, String allowed) {
        assertEquals(
                List.of(),
                references.stream()
                        .filter(each ->
                                each.from().startsWith(user) && !each.to().startsWith("core."))
                        .filter(each -> !words(allowed).contains(packageOf(each.to())))
                        .toList());
    }

    /** The messages between servers share their package with Raft's messages. */
    @Test
    void serverUsesNoRaftMessage() {
        List<String> server = ORDER.subList(ORDER.indexOf("reply"), ORDER.indexOf("group.env"));
        Set<String> messages = new TreeSet<>();
        for (Reference each : references) {
            if (server.contains(packageOf(each.from())) && packageOf(each.to()).equals("message")) {
                messages.add(each.to());
            }
        }
        assertEquals(Set.of("message.DigestMessage", "message.ForwardingMessage", "message.PeerMessage"), messages);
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

    private static void add(String from, String to) {
        if (ROOT.matcher(to).find()) {
            references.add(new Reference(
                    ROOT.matcher(from).replaceFirst(""), ROOT.matcher(to).replaceFirst("")));
        }
    }

    private static List<String> words(String text) {
        return List.of(text.split("\\s+"));
    }

    private static String topLevelName(JavaClass type) {
        return type.getName().replaceAll("\\$.*", "");
    }

    private static String packageOf(String className) {
        return className.substring(0, className.lastIndexOf('.'));
    }
}
