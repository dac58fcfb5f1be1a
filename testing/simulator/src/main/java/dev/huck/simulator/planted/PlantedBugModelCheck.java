package dev.huck.simulator.planted;

import dev.huck.simulator.search.ModelCheckEntryPoint;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * Plants one bug after the other and runs the model-checking search that the bug specifies. Without the bug, the search
 * must find no violation.
 */
public final class PlantedBugModelCheck {
    private final Path home;
    private final PrintStream out;

    /**
     * @param home the project's root folder
     * @param out receives a row for each bug and, if only one bug is run, the shortest sequence of events that
     *     reproduces it
     */
    public PlantedBugModelCheck(Path home, PrintStream out) {
        this.home = home;
        this.out = out;
    }

    /**
     * Runs all bugs that specify a search, or only the named bug.
     *
     * @param only the bug's name; empty for all
     * @return whether all bugs were found
     * @throws IOException when the sources can't be read
     */
    public boolean run(String only) throws IOException {
        int planted = 0;
        int found = 0;
        for (PlantedBug bug : PlantedBug.all(home.resolve("testing/simulator/src/planted"))) {
            if (bug.search() == null || (!only.isEmpty() && !only.equals(bug.name()))) {
                continue;
            }
            planted++;
            List<String> output = search(bug);
            String line = output.get(output.size() - 1);
            boolean isFound = line.endsWith("violations=1");
            found += isFound ? 1 : 0;
            if (!only.isEmpty()) {
                output.forEach(out::println);
            }
            out.println("bug=" + bug.name() + " " + line + " found=" + (isFound ? "yes" : "no"));
            out.println("  " + bug.title() + (isFound ? " " + output.get(output.size() - 2) : ""));
            out.flush();
        }
        out.println("planted=" + planted + " found=" + found);
        return planted > 0 && found == planted;
    }

    private List<String> search(PlantedBug bug) throws IOException {
        PlantedBugRunner run = new PlantedBugRunner(home, 1, out);
        ClassLoader loader = new PlantedBugClassLoader(run.compile(bug), PlantedBugModelCheck.class.getClassLoader());
        try {
            @SuppressWarnings("unchecked")
            Function<String, List<String>> test =
                    (Function<String, List<String>>) loader.loadClass(ModelCheckEntryPoint.class.getName())
                            .getConstructor()
                            .newInstance();
            return test.apply(String.valueOf(bug.search()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
