package dev.huck.log.tool;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The result of running {@code huck-log} in the test's process.
 *
 * @param code the exit code
 * @param out the text on standard output
 * @param err the text on standard error
 */
record HuckLogInvocation(int code, String out, String err) {

    static HuckLogInvocation of(Object... arguments) {
        return withInput("", arguments);
    }

    /** Runs {@code huck-log} with the given text on standard input. */
    static HuckLogInvocation withInput(String input, Object... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] line = List.of(arguments).stream().map(Object::toString).toArray(String[]::new);
        int code = HuckLog.run(
                new BufferedReader(new StringReader(input)), new PrintStream(out), new PrintStream(err), line);
        return new HuckLogInvocation(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    List<String> lines() {
        return out.lines().toList();
    }

    String lastLine() {
        List<String> lines = lines();
        return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }
}
