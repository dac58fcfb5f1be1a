package dev.huck.simulator.search;

import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The command-line options that set the bounds of a model-checking search. */
public final class ModelCheckOptions {
    @Option(names = "--nodes", paramLabel = "N", description = "number of nodes (1 to 5)")
    private int nodes = 3;

    @Option(names = "--voters", paramLabel = "N", description = "how many of the nodes start as voters; 0 for all")
    private int voters;

    @Option(names = "--terms", paramLabel = "N", description = "the last term in which a node may campaign")
    private int terms = 2;

    @Option(names = "--entries", paramLabel = "N", description = "proposed commands, not counting no-op entries")
    private int entries = 1;

    @Option(names = "--crashes", paramLabel = "N", description = "restarts from the durable state")
    private int crashes = 1;

    @Option(names = "--messages", paramLabel = "N", description = "messages in flight at a time")
    private int messages = 3;

    @Option(names = "--losses", negatable = true, description = "messages may be lost")
    private boolean losses;

    @Option(names = "--repeats", paramLabel = "N", description = "messages delivered twice")
    private int repeats;

    @Option(names = "--asynchronous", description = "disk writes take time, so other events may happen meanwhile")
    private boolean asynchronous;

    @Option(names = "--changes", paramLabel = "N", description = "changes of membership")
    private int changes;

    @Option(names = "--transfers", paramLabel = "N", description = "leadership transfers requested by an operator")
    private int transfers;

    @Option(names = "--reads", paramLabel = "N", description = "linearizable reads")
    private int reads;

    @Option(names = "--lagging", description = "the last node needs a snapshot at the beginning")
    private boolean lagging;

    @Option(names = "--depth", paramLabel = "N", description = "maximum length of an event sequence; 0 for no limit")
    private int depth;

    @Option(names = "--states", paramLabel = "N", description = "give up after this many states; 0 for no limit")
    private int states;

    /** Parses options in the format of the command line. */
    static ModelCheckBounds parse(String options) {
        ModelCheckOptions parsed = new ModelCheckOptions();
        new CommandLine(CommandLine.Model.CommandSpec.forAnnotatedObject(parsed))
                .parseArgs(options.isBlank() ? new String[0] : options.trim().split(" +"));
        return parsed.bounds();
    }

    public ModelCheckBounds bounds() {
        return new ModelCheckBounds(
                nodes,
                voters == 0 ? nodes : voters,
                terms,
                entries,
                crashes,
                messages,
                losses,
                repeats,
                asynchronous,
                changes,
                transfers,
                reads,
                lagging,
                depth,
                states);
    }
}
