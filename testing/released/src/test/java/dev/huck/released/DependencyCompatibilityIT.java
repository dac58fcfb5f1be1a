package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RepositoryPaths;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/** A program's pom may rely on the modules that a released module brought with it. */
class DependencyCompatibilityIT {
    private static final String MODULES_AT_RUN_TIME = "/project/dependencies/dependency[groupId='dev.huck'"
            + " and not(optional='true' or scope='test' or scope='provided')]/artifactId";

    /** Without {@code raft-core}, a program with a log store could not open its directory any more. */
    @Test
    void ratisEngineStillBringsItsReleasedDependencies() throws Exception {
        List<String> current = modulesOf(RepositoryPaths.resolve("plugins/engine-ratis/pom.xml"));
        Path engine = RecordedReleaseFiles.newestWithCommittedJars().folder().resolve(RecordedReleaseFiles.RATIS_JAR);
        try (FileSystem jar = FileSystems.newFileSystem(engine)) {
            List<String> released = modulesOf(jar.getPath("META-INF/maven/dev.huck/engine-ratis/pom.xml"));
            assertFalse(released.isEmpty());
            assertTrue(current.containsAll(released), () -> "it brought " + released + ", and now brings " + current);
        }
    }

    private static List<String> modulesOf(Path pom) throws Exception {
        try (InputStream in = Files.newInputStream(pom)) {
            Document project =
                    DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(in);
            NodeList names = (NodeList) XPathFactory.newInstance()
                    .newXPath()
                    .evaluate(MODULES_AT_RUN_TIME, project, XPathConstants.NODESET);
            return IntStream.range(0, names.getLength())
                    .mapToObj(i -> names.item(i).getTextContent())
                    .toList();
        }
    }
}
