package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The {@code CAS} command: checks node versions and lock tokens, and applies a list of operations if all checks pass.
 * The operations need no separators, because each operation knows where its arguments end.
 */
final class CasCommand {
    static final String NAME = "cas";

    private final TreeStore tree;
    private final List<TreeWriteOperation> operations;
    private final BiPredicate<String, Long> holds;

    CasCommand(TreeStore tree, List<TreeWriteOperation> operations, BiPredicate<String, Long> holds) {
        this.tree = tree;
        this.operations = operations;
        this.holds = holds;
    }

    /** One operation of a {@code CAS}, with the rest of the command from that operation's name on. */
    private record Step(TreeWriteOperation operation, Command command) {}

    void declare(CommandTable.Builder table) {
        table.write(
                NAME,
                atLeast(2),
                (context, command, reply) -> tree.change(context, command, reply, this::run),
                spec -> spec.flags("denyoom", "movablekeys")
                        .check(this::steps)
                        .help(
                                "Makes all changes if all nodes have the expected versions, and none otherwise.",
                                "[path version|MISSING ...]",
                                "[LOCK path token ...]",
                                "THEN",
                                "change ..."));
    }

    private List<Step> steps(Command command) {
        List<Step> steps = new ArrayList<>();
        // The operations start after THEN.
        int at = 1
                + CasGuard.of(command).stream()
                        .mapToInt(CasGuard::argumentCount)
                        .sum();
        while (at < command.count()) {
            Command rest = command.carried(at);
            TreeWriteOperation operation = operations.stream()
                    .filter(each -> each.isNameOf(rest))
                    .findFirst()
                    .orElseThrow(() -> unknown(rest));
            steps.add(new Step(operation, rest));
            at += 1 + operation.arguments().check(rest);
        }
        if (steps.isEmpty()) {
            throw new CommandException("ERR after the versions, THEN and at least one change must follow");
        }
        return steps;
    }

    private CommandException unknown(Command rest) {
        return new CommandException("ERR '" + rest.typedName() + "' begins no change that CAS can make; it can "
                + operations.stream()
                        .map(operation -> operation.name().replace('|', ' '))
                        .collect(Collectors.joining(", ")));
    }

    private void run(TreeTransaction draft, Command command, Reply reply) {
        CasGuard.of(command).forEach(guard -> guard.check(draft, holds));
        List<Step> steps = steps(command);
        reply.array(steps.size());
        steps.forEach(step -> step.operation().edit().run(draft, step.command(), reply));
    }

    /**
     * Passes on the commands that the client needs permission for: each nested operation, and a read for each guard.
     */
    void forEachNestedCommand(Command command, Consumer<Command> parts) {
        steps(command).forEach(step -> parts.accept(step.command()));
        CasGuard.of(command).forEach(guard -> parts.accept(guard.equivalentRead()));
    }
}
