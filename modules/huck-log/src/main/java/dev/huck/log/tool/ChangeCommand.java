package dev.huck.log.tool;

import dev.huck.raft.api.DirectoryChange;
import dev.huck.raft.api.NodeDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * The base of the subcommands that modify a directory. It describes the change and what may be lost, asks for
 * confirmation, and then makes the change.
 */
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
     * Sets the texts of the confirmation dialogue.
     *
     * @param word the word that the user must type to confirm
     * @param nothing the message that is printed if no change is needed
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
