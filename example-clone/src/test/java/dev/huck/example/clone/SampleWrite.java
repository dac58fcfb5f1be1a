package dev.huck.example.clone;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * A line of {@code effect-sizes.txt}, which has every write command.
 *
 * @param reason empty unless the clone sends its followers more than twice as many bytes as Redis
 */
record SampleWrite(String line, String reason) {
    static List<SampleWrite> all() throws IOException {
        try (InputStream in = Objects.requireNonNull(SampleWrite.class.getResourceAsStream("effect-sizes.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> (line + "|").split("\\|", -1))
                    .map(cells -> new SampleWrite(cells[0].strip(), cells[1].strip()))
                    .toList();
        }
    }

    List<String> words() {
        return List.of(line.split(" "));
    }
}
