package dev.huck.service.http.operations;

import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Metric.Bucket;
import dev.huck.raft.api.Metric.Sample;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Formats metrics in Prometheus's text format, version 0.0.4. */
final class PrometheusFormatter {
    private final StringBuilder text = new StringBuilder(16 << 10);

    private PrometheusFormatter() {}

    static String of(List<Metric> metrics) {
        PrometheusFormatter all = new PrometheusFormatter();
        metrics.forEach(all::metric);
        return all.text.toString();
    }

    private void metric(Metric metric) {
        if (metric.samples().isEmpty()) {
            return;
        }
        String name = metric.name();
        text.append("# HELP ").append(name).append(' ');
        text.append(metric.help().replace("\\", "\\\\").replace("\n", "\\n")).append('\n');
        text.append("# TYPE ").append(name).append(' ');
        text.append(metric.type().name().toLowerCase(Locale.ROOT)).append('\n');
        for (Sample sample : metric.samples()) {
            if (metric.type() == Metric.Type.HISTOGRAM) {
                histogram(name, sample);
            } else {
                line(name, sample.labels(), sample.value());
            }
        }
    }

    private void histogram(String name, Sample sample) {
        for (Bucket bucket : sample.buckets()) {
            Map<String, String> labels = new TreeMap<>(sample.labels());
            labels.put("le", number(bucket.limit()));
            line(name + "_bucket", labels, (double) bucket.count());
        }
        line(name + "_sum", sample.labels(), sample.value());
        line(name + "_count", sample.labels(), (double) sample.count());
    }

    private void line(String name, Map<String, String> labels, double value) {
        text.append(name);
        char before = '{';
        for (Map.Entry<String, String> label : labels.entrySet()) {
            text.append(before).append(label.getKey()).append("=\"");
            text.append(
                    label.getValue().replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
            text.append('"');
            before = ',';
        }
        if (before == ',') {
            text.append('}');
        }
        text.append(' ').append(number(value)).append('\n');
    }

    /** Formats a number independently of the locale. */
    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
