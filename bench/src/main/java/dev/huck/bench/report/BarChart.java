package dev.huck.bench.report;

import dev.huck.bench.compare.MedianRatio;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Groups of horizontal bars for ratios, drawn as SVG. Each bar shows its median, and a line for its confidence interval.
 * Each group has its own scale from zero.
 */
public final class BarChart {
    private static final int WIDTH = 800;
    private static final int MARGIN = 12;
    private static final int BARS_LEFT = 330;
    private static final int LONGEST_BAR = 380;
    private static final int LINE_HEIGHT = 20;
    private static final int BAR_HEIGHT = 14;

    private record Bar(String label, MedianRatio ratio, boolean isHighlighted) {
        double end() {
            return Math.max(ratio.median(), ratio.high());
        }
    }

    private final String title;
    private final Map<String, List<Bar>> groups = new LinkedHashMap<>();

    /** Creates a chart without bars. */
    public BarChart(String title) {
        this.title = title;
    }

    /** Adds a bar to a group. A highlighted bar has a colour, and the others are grey. */
    public BarChart add(String group, String label, MedianRatio ratio, boolean isHighlighted) {
        groups.computeIfAbsent(group, name -> new ArrayList<>()).add(new Bar(label, ratio, isHighlighted));
        return this;
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    String title() {
        return title;
    }

    String svg() {
        int y = MARGIN + LINE_HEIGHT;
        StringBuilder body = new StringBuilder(text(MARGIN, y, "font-size=\"15\" font-weight=\"bold\"", title));
        for (Map.Entry<String, List<Bar>> group : groups.entrySet()) {
            y += MARGIN + LINE_HEIGHT;
            body.append(text(MARGIN, y, "font-weight=\"bold\"", group.getKey()));
            double largest =
                    group.getValue().stream().mapToDouble(Bar::end).max().orElseThrow();
            for (Bar bar : group.getValue()) {
                y += LINE_HEIGHT;
                body.append(bar(bar, y, largest));
            }
        }
        return String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d" \
                font-family="sans-serif" font-size="13">
                <rect width="%1$d" height="%2$d" fill="white"/>
                %3$s</svg>
                """, WIDTH, y + MARGIN, body);
    }

    private static String bar(Bar bar, int baseline, double largest) {
        int length = (int) Math.round(LONGEST_BAR * bar.ratio.median() / largest);
        int end = (int) Math.round(LONGEST_BAR * bar.end() / largest);
        return text(BARS_LEFT - MARGIN / 2, baseline, "text-anchor=\"end\"", bar.label)
                + String.format(
                        Locale.ROOT,
                        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>\n",
                        BARS_LEFT,
                        baseline + 2 - BAR_HEIGHT,
                        length,
                        BAR_HEIGHT,
                        bar.isHighlighted ? "#1f6fb2" : "#a6adb4")
                + (bar.ratio.hasInterval()
                        ? String.format(
                                Locale.ROOT,
                                "<path d=\"M%d %d H%d\" stroke=\"black\" stroke-width=\"2\"/>\n",
                                BARS_LEFT + Math.round(LONGEST_BAR * bar.ratio.low() / largest),
                                baseline + 2 - BAR_HEIGHT / 2,
                                BARS_LEFT + end)
                        : "")
                + text(
                        BARS_LEFT + end + MARGIN / 2,
                        baseline,
                        "fill=\"#444\"",
                        String.format(Locale.ROOT, "%.2f", bar.ratio.median()));
    }

    private static String text(int x, int y, String attributes, String text) {
        return String.format(
                Locale.ROOT, "<text x=\"%d\" y=\"%d\" %s>%s</text>\n", x, y, attributes, ReportTable.escape(text));
    }
}
