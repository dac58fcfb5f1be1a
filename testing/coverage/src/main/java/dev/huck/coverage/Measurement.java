package dev.huck.coverage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * The branches of one line, or one mutant.
 *
 * @param file the source file, relative to its source folder
 * @param line the line in that file, from 1
 * @param kind how many branches were not taken, or the name of the mutation
 * @param covered the number of branches that were taken, or 1 for a mutant that was killed
 * @param missed the number of branches that were not taken, or 1 for a mutant that survived
 */
record Measurement(String file, int line, String kind, int covered, int missed) {
    /** Reads an XML report of JaCoCo or of PIT. */
    static List<Measurement> read(Path report) throws IOException {
        Element root = parse(report);
        return root.getTagName().equals("mutations") ? mutants(root) : branches(root);
    }

    private static List<Measurement> branches(Element report) {
        List<Measurement> lines = new ArrayList<>();
        for (Element source : descendants(report, "sourcefile")) {
            String file = ((Element) source.getParentNode()).getAttribute("name") + "/" + source.getAttribute("name");
            for (Element line : descendants(source, "line")) {
                int taken = Integer.parseInt(line.getAttribute("cb"));
                int missed = Integer.parseInt(line.getAttribute("mb"));
                if (taken + missed > 0) {
                    String kind = missed + " of " + (taken + missed);
                    lines.add(new Measurement(file, Integer.parseInt(line.getAttribute("nr")), kind, taken, missed));
                }
            }
        }
        return lines;
    }

    private static List<Measurement> mutants(Element report) {
        List<Measurement> mutants = new ArrayList<>();
        for (Element mutant : descendants(report, "mutation")) {
            String type = text(mutant, "mutatedClass");
            String folder = type.substring(0, type.lastIndexOf('.') + 1).replace('.', '/');
            int killed = Boolean.parseBoolean(mutant.getAttribute("detected")) ? 1 : 0;
            mutants.add(new Measurement(
                    folder + text(mutant, "sourceFile"),
                    Integer.parseInt(text(mutant, "lineNumber")),
                    text(mutant, "mutator").replaceAll(".*\\.|Mutator.*", ""),
                    killed,
                    1 - killed));
        }
        return mutants;
    }

    private static Element parse(Path report) throws IOException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
            // JaCoCo's report names a DTD that it does not write.
            factory.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            return factory.newDocumentBuilder().parse(report.toFile()).getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(report + " is not a report of JaCoCo or PIT", e);
        }
    }

    private static List<Element> descendants(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    private static String text(Element parent, String tag) {
        return descendants(parent, tag).get(0).getTextContent();
    }
}
