package dev.huck.coverage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lists the branches or mutants that the tests miss and that no explanation covers, and the figures of each top-level
 * package. An explanation quotes its source line instead of the line's number, so that it survives edits around the line.
 */
public final class CoverageReport {
    private CoverageReport() {}

    /**
     * Prints the report.
     *
     * @param arguments the XML report of JaCoCo or PIT, the source folder, the folder of the measured packages' parent
     *     within the source folder, and the folder of the explanations
     */
    public static void main(String[] arguments) throws IOException {
        lines(
                        Measurement.read(Path.of(arguments[0])),
                        Path.of(arguments[1]),
                        arguments[2],
                        explainedMisses(Path.of(arguments[3])))
                .forEach(System.out::println);
    }

    /** Returns the misses that the files in {@code folder} name. The indented lines below a miss are its reason. */
    static List<String> explainedMisses(Path folder) throws IOException {
        List<String> misses = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                Files.readAllLines(file).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#") && !line.startsWith(" "))
                        .forEach(misses::add);
            }
        }
        return misses;
    }

    static List<String> lines(List<Measurement> measurements, Path sources, String parent, List<String> explained)
            throws IOException {
        List<String> unusedExplanations = new ArrayList<>(explained);
        List<String> lines = new ArrayList<>();
        Map<String, Totals> packages = new TreeMap<>();
        for (Measurement measurement : measurements.stream()
                .sorted(Comparator.comparing(Measurement::file).thenComparingInt(Measurement::line))
                .toList()) {
            String file = measurement.file().substring(parent.length() + 1);
            Totals totals = packages.computeIfAbsent(file.substring(0, file.indexOf('/')), name -> new Totals());
            totals.covered += measurement.covered();
            totals.missed += measurement.missed();
            if (measurement.missed() > 0) {
                String source = Files.readAllLines(sources.resolve(measurement.file()))
                        .get(measurement.line() - 1)
                        .strip();
                String name = file.substring(file.lastIndexOf('/') + 1);
                String miss = " " + measurement.kind() + ": " + source;
                if (unusedExplanations.remove(name + miss)) {
                    totals.explained += measurement.missed();
                } else {
                    lines.add(name + ":" + measurement.line() + miss);
                }
            }
        }
        unusedExplanations.stream()
                .filter(miss -> isMeasured(miss.substring(0, miss.indexOf(' ')), measurements))
                .forEach(miss -> lines.add("explained, but not missed: " + miss));
        packages.forEach((name, totals) -> lines.add(name + ": " + totals));
        return lines;
    }

    private static boolean isMeasured(String name, List<Measurement> measurements) {
        return measurements.stream().anyMatch(measurement -> measurement.file().endsWith("/" + name));
    }

    private static final class Totals {
        int covered;
        int missed;
        int explained;

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d of %d (%.1f %%); of the other %d, %d are explained",
                    covered,
                    covered + missed,
                    100.0 * covered / (covered + missed),
                    missed,
                    explained);
        }
    }
}
