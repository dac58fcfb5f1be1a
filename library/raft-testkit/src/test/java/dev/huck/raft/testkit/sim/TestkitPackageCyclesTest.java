package dev.huck.raft.testkit.sim;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the packages of the test kit have no dependency cycles. */
@Tag("ci")
class TestkitPackageCyclesTest {
    @Test
    void packagesHaveNoDependencyCycles() {
        JavaClasses all = new ClassFileImporter()
                .importUrl(
                        Simulation.class.getProtectionDomain().getCodeSource().getLocation());
        JavaClasses main = all.that(new DescribedPredicate<>("main sources") {
            @Override
            public boolean test(JavaClass each) {
                String source = each.getName().replaceAll("\\$.*", "").replace('.', '/') + ".java";
                return Files.exists(Path.of("src/main/java", source));
            }
        });
        SlicesRuleDefinition.slices()
                .matching("dev.huck.raft.testkit.(**)")
                .should()
                .beFreeOfCycles()
                .check(main);
    }
}
