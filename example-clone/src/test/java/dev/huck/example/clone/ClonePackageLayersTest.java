package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the clone's packages have no cycles, and depend on each other only in the order of the table in DESIGN.md.
 */
@Tag("ci")
class ClonePackageLayersTest {
    private static final String ROOT = CloneMachine.class.getPackageName();

    /** The packages from the lowest layer to the highest. The last entry is the root package. */
    private static final List<String> LAYERS = List.of(
            ".version",
            ".store",
            ".rdb",
            ".command.support",
            ".command.blocking",
            ".command.string",
            ".command.list",
            ".command.hash",
            ".command.set",
            ".command.zset",
            ".command.geo",
            ".command.stream",
            ".command.key",
            ".command.memory",
            ".command.script",
            ".command.transaction",
            ".command.dump",
            ".migrate",
            "");

    @Test
    void noPackageDependsOnAHigherLayer() {
        Set<String> found = new TreeSet<>();
        Set<String> upwards = new TreeSet<>();
        for (JavaClass each : new ClassFileImporter()
                .importUrl(
                        CloneMachine.class.getProtectionDomain().getCodeSource().getLocation())) {
            if (each.getSimpleName().equals("package-info")) {
                continue;
            }
            found.add(layer(each));
            for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                JavaClass used = dependency.getTargetClass().getBaseComponentType();
                if (used.getName().startsWith(ROOT) && LAYERS.indexOf(layer(used)) > LAYERS.indexOf(layer(each))) {
                    upwards.add(each.getName() + " uses " + used.getName());
                }
            }
        }
        assertEquals(new TreeSet<>(LAYERS), found);
        assertEquals(Set.of(), upwards);
    }

    private static String layer(JavaClass each) {
        return each.getPackageName().substring(ROOT.length());
    }
}
