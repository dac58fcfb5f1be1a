package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.raft.api.Result;
import java.util.Arrays;

/** Short factory methods for the expected results of tests. */
final class ExpectedResults {
    private ExpectedResults() {}

    static Result bulk(String text) {
        return new Result.Bulk(text.getBytes(UTF_8));
    }

    static Result array(Result... elements) {
        return new Result.Array(Arrays.asList(elements));
    }
}
