package dev.huck.bench.report;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.imageio.ImageIO;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategoryChartBuilder;

/** Plots how each factor affects throughput. */
final class ThroughputPlots {
    private static final int WIDTH = 800;
    private static final int HEIGHT = 400;

    private final Map<BenchmarkCase, Double> perSecond;

    ThroughputPlots(List<BenchmarkCaseResult> cells) {
        perSecond = cells.stream()
                .collect(Collectors.toMap(
                        BenchmarkCaseResult::cell, measured -> measured.median().perSecond()));
    }

    /**
     * Creates a plot for each factor that varied.
     *
     * @return the files' names
     */
    List<String> draw(Path folder) throws IOException {
        List<String> files = new ArrayList<>();
        for (BenchmarkFactor factor : BenchmarkFactor.ALL) {
            List<BenchmarkCase> cells = varied(factor);
            if (cells.size() > 1) {
                String file = factor.title() + ".png";
                ImageIO.write(
                        BitmapEncoder.getBufferedImage(chart(factor, cells)),
                        "png",
                        folder.resolve(file).toFile());
                files.add(file);
            }
        }
        return files;
    }

    private List<BenchmarkCase> varied(BenchmarkFactor factor) {
        return perSecond.keySet().stream()
                .filter(cell -> !cell.backend().equals(BenchmarkCase.REDIS) && factor.isVariedAlone(cell))
                .sorted(factor.order())
                .toList();
    }

    private CategoryChart chart(BenchmarkFactor factor, List<BenchmarkCase> cells) {
        CategoryChart chart = new CategoryChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .title("Operations per second, by " + factor.title())
                .build();
        chart.getStyler()
                .setYAxisDecimalPattern("#,###")
                .setPlotGridVerticalLinesVisible(false)
                .setChartBackgroundColor(Color.WHITE);
        List<String> values = cells.stream().map(factor::of).toList();
        chart.addSeries("Huck, three nodes", values, heights(cells));
        if (perSecond.keySet().stream().anyMatch(cell -> cell.backend().equals(BenchmarkCase.REDIS))) {
            chart.addSeries(
                    "one redis-server",
                    values,
                    heights(cells.stream().map(BenchmarkCase::onRedis).toList()));
        }
        return chart;
    }

    private List<Double> heights(List<BenchmarkCase> cells) {
        return cells.stream().map(cell -> perSecond.getOrDefault(cell, 0.0)).toList();
    }
}
