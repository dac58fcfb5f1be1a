package dev.huck.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RepositoryPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** Builds the ledger outside the checkout, as a user would: with Spring Boot's parent pom and Huck's installed artifacts. */
final class StandaloneBuild {
    /** Lets Maven copy dependencies from this computer's repository, except for snapshots such as Huck's own. */
    private static final String SETTINGS = """
            <settings><profiles><profile>
              <id>near</id>
              <activation><activeByDefault>true</activeByDefault></activation>
              <repositories>
                <repository><id>near</id><url>REPOSITORY</url><snapshots><enabled>false</enabled></snapshots></repository>
              </repositories>
              <pluginRepositories><pluginRepository><id>near</id><url>REPOSITORY</url></pluginRepository></pluginRepositories>
            </profile></profiles></settings>
            """;

    private final Path folder;

    /** Installs a copy of Huck's sources into a new Maven repository. */
    StandaloneBuild(Path folder) throws Exception {
        this.folder = folder;
        Files.writeString(
                folder.resolve("settings.xml"),
                SETTINGS.replace("REPOSITORY", "file://" + System.getProperty("maven.repo.local")));
        Path sources = Files.createDirectory(folder.resolve("huck"));
        String archive = folder.resolve("huck.tar").toString();
        run(
                RepositoryPaths.root(),
                List.of("tar", "cf", archive, "--exclude=target", "--exclude=.git", "--exclude=node_modules", "."));
        run(sources, List.of("tar", "xf", archive));
        maven(
                sources,
                "install",
                "-DskipTests",
                "-Dhuck.javadoc.internal=true",
                "-Dmaven.source.skip",
                "-pl",
                ":huck-spring-boot-starter",
                "-am");
    }

    /** Builds the example, runs its tests, and returns its executable jar. */
    Path firstRelease(String bootVersion) throws Exception {
        Path project = project("first", bootVersion);
        maven(project, "-f", "standalone.xml", "package");
        String report = Files.readString(
                project.resolve("target/surefire-reports/dev.huck.example.ledger.LedgerApplicationTest.txt"));
        assertTrue(report.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), report);
        return project.resolve("target/ledger-1.jar");
    }

    /** Builds a changed program, whose version 2 charges the payee a fee, and returns its executable jar. */
    Path secondRelease(String bootVersion) throws Exception {
        Path project = project("second", bootVersion);
        Path source = project.resolve("src/main/java/dev/huck/example/ledger/Ledger.java");
        replace(source, "public Posting pay(", "@Since(2) public Posting pay(");
        replace(source, "return post(payment.from(), payment.to(), payment.amount());", """
                Posting posting = post(payment.from(), payment.to(), payment.amount());
                if (CallContext.write().version() >= 2) {
                    post(payment.to(), "fees", 1);
                }
                return posting;
                """);
        maven(project, "-f", "standalone.xml", "package", "-Dmaven.test.skip");
        return project.resolve("target/ledger-1.jar");
    }

    private Path project(String release, String bootVersion) throws IOException {
        Path project = folder.resolve(release + "-" + bootVersion);
        FileSystemUtils.copyRecursively(folder.resolve("huck/examples/ledger"), project);
        replace(project.resolve("standalone.xml"), System.getProperty("spring-boot4.version"), bootVersion);
        return project;
    }

    private static void replace(Path file, String old, String replacement) throws IOException {
        String text = Files.readString(file);
        assertTrue(text.contains(old), file + " lacks " + old);
        Files.writeString(file, text.replace(old, replacement));
    }

    private void maven(Path project, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "mvn",
                "-B",
                "-q",
                "-gs",
                folder.resolve("settings.xml").toString(),
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                "-DargLine=-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        run(project, command);
    }

    private void run(Path directory, List<String> command) throws Exception {
        Path log = folder.resolve("build.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (given, more) -> given + " " + more);
        Process process = builder.start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(log));
        } finally {
            process.destroyForcibly();
        }
    }
}
