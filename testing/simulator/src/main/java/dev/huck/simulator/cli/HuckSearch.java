package dev.huck.simulator.cli;

import dev.huck.simulator.planted.PlantedBugModelCheck;
import dev.huck.simulator.search.ModelCheckOptions;
import dev.huck.simulator.search.ModelChecker;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line tool: explores all orders of events in a small cluster of consensus cores (model checking). */
@Command(
        name = "huck-search",
        mixinStandardHelpOptions = true,
        version = "huck-search 0.1",
        sortOptions = false,
        showDefaultValues = true,
        description = {
            "Explores every order of events in a small cluster of consensus cores, within bounds. Visits each state once.",
            "Last line of output: states=… transitions=… depth=… complete=yes|no violations=…",
            "Exit code 0: no violation; 1: violation found, with the shortest sequence of events; 2: invalid arguments."
        })
public final class HuckSearch implements Callable<Integer> {
    @Mixin
    private ModelCheckOptions options = new ModelCheckOptions();

    @Option(
            names = "--planted",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "BUG",
            description =
                    "test the search: plant known bugs, or the given one, and check that they are found; each has its own bounds")
    private @Nullable String planted;

    private final PrintStream out;

    HuckSearch(PrintStream out) {
        this.out = out;
    }

    /**
     * Runs the command and exits.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.exit(new CommandLine(new HuckSearch(out)).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (planted != null) {
            Path home = Path.of(System.getProperty("huck.home", "."));
            return new PlantedBugModelCheck(home, out).run(planted) ? 0 : 1;
        }
        long begin = System.nanoTime();
        ModelChecker.SearchResult result = new ModelChecker(options.bounds())
                .run((at, met, tried, ofNodes) -> System.err.printf(
                        Locale.ROOT,
                        "  depth %d: %d states, %d transitions, %d states of nodes, %.1f s%n",
                        at,
                        met,
                        tried,
                        ofNodes,
                        (System.nanoTime() - begin) / 1e9));
        result.transcript().forEach(out::println);
        out.println(result.line());
        return result.violation() == null ? 0 : 1;
    }
}
