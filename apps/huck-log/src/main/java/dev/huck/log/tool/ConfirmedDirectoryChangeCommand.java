package dev.huck.log.tool;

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
abstract class ConfirmedDirectoryChangeCommand extends NodeDirectoryCommand {
    @Option(
            names = {"-y", "--yes"},
            description = "do not ask for confirmation")
    private boolean yes;

    @ParentCommand
    private HuckLog program = HuckLog.WITHOUT_INPUT;

    private final String confirmationWord;
    private final String noChangeMessage;

    /**
     * Sets the texts of the confirmation dialogue.
     *
     * @param confirmationWord the word that the user must type to confirm
     * @param noChangeMessage the message that is printed if no change is needed
     */
    ConfirmedDirectoryChangeCommand(String confirmationWord, String noChangeMessage) {
        this.confirmationWord = confirmationWord;
        this.noChangeMessage = noChangeMessage;
    }

    /** Prepares the change; nothing is changed yet. */
    abstract NodeDirectory.Change prepare(NodeDirectory directory);

    @Override
    final int run(NodeDirectory directory, PrintWriter out) {
        NodeDirectory.Change change = prepare(directory);
        if (change.steps().isEmpty()) {
            change.losses().forEach(loss -> out.println("! " + loss));
            out.println(noChangeMessage);
            return HuckLog.EXIT_OK;
        }
        int number = 1;
        for (String step : change.steps()) {
            out.println(number++ + ". " + step);
        }
        for (String loss : change.losses()) {
            out.println("! " + loss);
        }
        if (!yes) {
            out.print("Type '" + confirmationWord + "' to do this: ");
            out.flush();
            if (!confirmationWord.equals(readAnswer(program.in()))) {
                out.println("Nothing was changed.");
                return HuckLog.EXIT_UNUSABLE;
            }
        }
        out.flush();
        change.carryOut().forEach(out::println);
        out.println("Done.");
        return HuckLog.EXIT_OK;
    }

    private static String readAnswer(BufferedReader in) {
        try {
            String line = in.readLine();
            return line == null ? "" : line.strip();
        } catch (IOException e) {
            return "";
        }
    }
}
