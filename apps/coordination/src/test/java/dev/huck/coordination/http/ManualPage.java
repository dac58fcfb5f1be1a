package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RepositoryPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** Reads examples from the operator's manual, so that tests run what the manual says. */
final class ManualPage {
    private ManualPage() {}

    /** Returns the first group of each match of the pattern after a heading of a page in {@code docs/operations}. */
    static List<String> find(String page, String heading, String pattern) throws IOException {
        String text = Files.readString(RepositoryPaths.resolve("docs/operations/" + page));
        int start = text.indexOf("# " + heading + "\n");
        assertTrue(start >= 0, page + " has no heading " + heading);
        return Pattern.compile(pattern)
                .matcher(text.substring(start))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Returns the first code block after a heading. */
    static String codeBlock(String page, String heading) throws IOException {
        return find(page, heading, "(?s)```\\w*\n(.*?)```").get(0);
    }
}
