package dev.huck.simulator.search;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Runs a model-checking search with bounds given as options, and returns the output of {@code bin/huck-search}. The
 * signature uses only JDK types, so the class can be called after it was loaded by another class loader.
 */
public final class ModelCheckEntryPoint implements Function<String, List<String>> {

    @Override
    public List<String> apply(String options) {
        ModelChecker.SearchResult result =
                new ModelChecker(ModelCheckOptions.parse(options)).run((depth, states, transitions, ofNodes) -> {});
        List<String> lines = new ArrayList<>(result.transcript());
        lines.add(result.line());
        return lines;
    }
}
