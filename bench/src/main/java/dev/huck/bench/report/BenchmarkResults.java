package dev.huck.bench.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import dev.huck.bench.baseline.OperationTimings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The results of a run of {@code huck-bench cluster}.
 *
 * @param about describes the host, the versions and the method
 * @param baselines the host's minimum costs of disk writes and round trips, by name
 * @param failures the benchmark cases that could not be measured, with the reasons
 */
public record BenchmarkResults(
        Map<String, String> about,
        Map<String, OperationTimings> baselines,
        List<BenchmarkCaseResult> cells,
        List<MeasurementFailure> failures) {
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    /** Reads a file written by {@link #write}. */
    public static BenchmarkResults read(Path file) throws IOException {
        return read(file, BenchmarkResults.class);
    }

    /** Writes the results to a file as JSON. */
    public void write(Path file) throws IOException {
        write(file, this);
    }

    static <T> T read(Path file, Class<T> type) throws IOException {
        try {
            T read = GSON.fromJson(Files.readString(file), type);
            if (read != null) {
                return read;
            }
        } catch (JsonParseException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        throw new IOException(file + " is empty");
    }

    static void write(Path file, Object value) throws IOException {
        Files.writeString(file, GSON.toJson(value) + "\n");
    }
}
