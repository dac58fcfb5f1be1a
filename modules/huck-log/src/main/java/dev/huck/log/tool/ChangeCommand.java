package dev.huck.log.tool;

import dev.huck.raft.api.DirectoryChange;
import dev.huck.raft.api.NodeDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** A command that describes a change and what it may lose, asks for confirmation, and makes it. */
abstract class ChangeCommand extends DirectoryCommand {
    @Option(
            names = {"-y", "--yes"},
            description = "do not ask for confirmation")
    private boolean yes;

    @ParentCommand
    private HuckLog program = HuckLog.NONE;

    private final String word;
    private final String nothing;

    /**
     * A command.
     *
     * @param word to type as confirmation
     * @param nothing the answer when nothing has to be changed
     */
    ChangeCommand(String word, String nothing) {
        this.word = word;
        this.nothing = nothing;
    }

    /** Prepares the change; nothing is changed yet. */
    abstract DirectoryChange prepare(NodeDirectory directory);

    @Override
    final int run(NodeDirectory directory, PrintWriter out) {
        DirectoryChange change = prepare(directory);
        if (change.steps().isEmpty()) {
            out.println(nothing);
            return HuckLog.WELL;
        }
        int number = 1;
        for (String step : change.steps()) {
            out.println(number++ + ". " + step);
        }
        for (String loss : change.losses()) {
            out.println("! " + loss);
        }
        if (!yes) {
            out.print("Type '" + word + "' to do this: ");
            out.flush();
            if (!word.equals(typed(program.in()))) {
                out.println("Nothing was changed.");
                return HuckLog.UNUSABLE;
            }
        }
        out.flush();
        change.carryOut().forEach(out::println);
        out.println("Done.");
        return HuckLog.WELL;
    }

    private static String typed(BufferedReader in) {
        try {
            String line = in.readLine();
            return line == null ? "" : line.strip();
        } catch (IOException e) {
            return "";
        }
    }
}
