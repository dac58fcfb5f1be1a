package dev.huck.raft.testkit.search;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Runs a search with bounds given as options, and returns the output of {@code bin/huck-search}. Only uses types of the
 * JDK, so it can be called if it was loaded by another class loader.
 */
public final class SearchCall implements Function<String, List<String>> {

    @Override
    public List<String> apply(String options) {
        Search.Result result =
                new Search(SearchOptions.parse(options)).run((depth, states, transitions, ofNodes) -> {});
        List<String> lines = new ArrayList<>(result.transcript());
        lines.add(result.line());
        return lines;
    }
}
