package dev.huck.skipped;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Prints the tests that a build has skipped, each with its reason. Surefire only counts them. */
public final class SkippedTests {
    private static final String PREFIX = "SKIPPED ";

    private SkippedTests() {}

    /**
     * Prints the list, and writes it to {@code target/skipped.txt}.
     *
     * @param arguments the project's folder, the time at which the build started, and the tags that the build excluded
     */
    public static void main(String[] arguments) throws IOException {
        Path project = Path.of(arguments[0]);
        NavigableSet<String> lines = find(project, Instant.parse(arguments[1]));
        Files.write(Files.createDirectories(project.resolve("target")).resolve("skipped.txt"), lines);
        lines.forEach(System.out::println);
        if (arguments.length > 2 && arguments[2] != null && !arguments[2].isBlank()) {
            System.out.println(PREFIX + "tests with the tags " + arguments[2] + ": .ci/run and .ci/long run them");
        }
    }

    /**
     * Returns the skipped tests from the reports written since {@code start}. Older reports belong to earlier builds.
     */
    static NavigableSet<String> find(Path project, Instant start) throws IOException {
        List<Path> reports;
        try (Stream<Path> files = Files.find(
                project,
                6,
                (file, attributes) -> attributes.isRegularFile()
                        && isReport(file)
                        && !attributes.lastModifiedTime().toInstant().isBefore(start))) {
            reports = files.toList();
        }
        NavigableSet<String> lines = new TreeSet<>();
        for (Path report : reports) {
            String name = report.getFileName().toString();
            if (name.startsWith("TEST-") && name.endsWith(".xml")) {
                addSkippedCases(report, lines);
            } else if (name.endsWith("-output.txt")) {
                // A test that skips only a part of itself prints a SKIPPED line. Test output need not be valid UTF-8.
                new String(Files.readAllBytes(report), UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(PREFIX))
                        .forEach(lines::add);
            }
        }
        return lines;
    }

    private static boolean isReport(Path file) {
        Path folder = file.getParent();
        return folder != null && (folder.endsWith("surefire-reports") || folder.endsWith("failsafe-reports"));
    }

    private static void addSkippedCases(Path report, NavigableSet<String> lines) throws IOException {
        NodeList skipped;
        try {
            skipped = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("skipped");
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(report + " is not a test report", e);
        }
        for (int i = 0; i < skipped.getLength(); i++) {
            Element element = (Element) skipped.item(i);
            String test = ((Element) element.getParentNode()).getAttribute("classname");
            lines.add(PREFIX + test.substring(test.lastIndexOf('.') + 1) + ": " + reason(element));
        }
    }

    /**
     * Returns why a test was skipped. A disabled test has the reason in an attribute, and a failed assumption has it in
     * the first line of the stack trace.
     */
    private static String reason(Element skipped) {
        String message = skipped.getAttribute("message");
        String text = message.isBlank() ? skipped.getTextContent().replaceFirst("^\\s*[\\w.]+: ", "") : message;
        return text.lines().findFirst().orElse("no reason given").replaceFirst("^Assumption failed: ", "");
    }
}
