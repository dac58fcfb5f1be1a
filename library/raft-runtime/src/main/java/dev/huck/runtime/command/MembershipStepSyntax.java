package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.admin.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The syntax of one step of a membership change in {@code RAFT <step> [<step> ...]}.
 *
 * @param word the keyword that begins the step
 * @param effect adds the step, with its argument values, to a membership change
 */
public record MembershipStepSyntax(
        String word, String help, BiConsumer<MembershipChange.Builder, List<String>> effect, List<String> arguments) {
    static final List<MembershipStepSyntax> ALL = List.of(
            new MembershipStepSyntax(
                    "add",
                    "Adds a running node, which belongs to no cluster, as a voter. All steps take"
                            + " effect together.",
                    (change, values) -> change.addVoter(values.get(0)),
                    List.of("address")),
            new MembershipStepSyntax(
                    "learner",
                    "Adds a running node, which belongs to no cluster, as a learner: a member" + " without a vote.",
                    (change, values) -> change.addLearner(values.get(0)),
                    List.of("address")),
            new MembershipStepSyntax(
                    "remove",
                    "Removes a member, given by id or address.",
                    (change, values) -> change.remove(values.get(0)),
                    List.of("member")),
            new MembershipStepSyntax(
                    "replace",
                    "Replaces a member by a new voter.",
                    (change, values) -> change.replace(values.get(0), values.get(1)),
                    List.of("member", "address")),
            new MembershipStepSyntax(
                    "promote",
                    "Makes a learner a voter.",
                    (change, values) -> change.promote(values.get(0)),
                    List.of("member")),
            new MembershipStepSyntax(
                    "demote",
                    "Makes a voter a learner.",
                    (change, values) -> change.demote(values.get(0)),
                    List.of("member")),
            new MembershipStepSyntax(
                    "move",
                    "Changes the address of a member.",
                    (change, values) -> change.move(values.get(0), values.get(1)),
                    List.of("member", "address")),
            new MembershipStepSyntax(
                    "if",
                    "Takes the other steps only if RAFT CONFIG still shows this index.",
                    (change, values) -> change.basedOn(index(values.get(0))),
                    List.of("index")));

    /** Describes the step as a subcommand of {@code RAFT}, since any step may come first. */
    CommandSpec spec() {
        String[] syntax =
                Stream.concat(arguments.stream(), Stream.of("[step ...]")).toArray(String[]::new);
        return CommandSpec.of("raft|" + word, Arity.atLeast(1 + arguments.size()), "admin", "audit")
                .help(help, syntax);
    }

    /**
     * Parses a {@code RAFT} command into a membership change.
     *
     * @param command a sequence of steps, each a keyword followed by its arguments
     * @throws CommandException if the command is invalid
     */
    static MembershipChange parse(Command command) {
        MembershipChange.Builder change = MembershipChange.builder();
        for (int at = 0; at < command.count(); ) {
            MembershipStepSyntax step = named(command, at++);
            List<String> values = new ArrayList<>();
            for (; values.size() < step.arguments.size(); at++) {
                if (at == command.count() || command.length(at) == 0) {
                    throw CommandException.wrongNumberOfArguments(Command.of("raft|" + step.word));
                }
                values.add(command.string(at));
            }
            step.effect.accept(change, values);
        }
        try {
            return change.build();
        } catch (IllegalStateException nothing) {
            throw new CommandException("ERR IF needs a change. Try RAFT HELP.");
        }
    }

    /** Returns the {@code RAFT} command for a change. */
    public static Command format(MembershipChange change) {
        List<Object> words = new ArrayList<>();
        change.basis().ifPresent(index -> words.addAll(List.of("IF", index)));
        for (MembershipChange.Step step : change.steps()) {
            words.add(
                    switch (step.kind()) {
                        case ADD_VOTER -> "ADD";
                        case ADD_LEARNER -> "LEARNER";
                        case REMOVE, PROMOTE, DEMOTE, MOVE -> step.kind().name();
                    });
            Stream.of(step.member(), step.address())
                    .filter(word -> !word.isEmpty())
                    .distinct()
                    .forEach(words::add);
        }
        return Command.of("raft", words.toArray());
    }

    private static MembershipStepSyntax named(Command command, int argument) {
        for (MembershipStepSyntax step : ALL) {
            if (command.is(argument, step.word)) {
                return step;
            }
        }
        throw CommandException.unknownSubcommand(Command.of("raft", command.bytes(argument)));
    }

    private static long index(String text) {
        try {
            long index = Long.parseLong(text);
            if (index > 0) {
                return index;
            }
        } catch (NumberFormatException e) {
            // The error is thrown below.
        }
        throw new CommandException("ERR '" + text + "' is not the index of a configuration: see RAFT CONFIG");
    }
}
