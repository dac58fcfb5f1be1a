package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.pcollections.TreePSet;

/** The {@code SET} commands, for nodes that hold a set of values, including union, intersection and difference. */
final class TreeSetNodeCommands {
    private final TreeStore tree;

    private TreeSetNodeCommands(TreeStore tree) {
        this.tree = tree;
    }

    static void declare(CommandTable.Builder table, TreeStore tree) {
        table.container("set", "Sets of values, with the versions of their nodes, and what sets have in common.");
        new TreeNodeReadCommands<>(tree, table, TreeNodeContent.ValueSet.class)
                .declare(
                        "set|contains",
                        (set, command, reply) -> writeBoolean(set.values().contains(command.bytes(2)), reply),
                        "Returns whether a value is in a set.",
                        "value");
        TreeSetNodeCommands sets = new TreeSetNodeCommands(tree);
        table.read(
                "set|range",
                arity(4),
                sets::range,
                spec -> spec.keys(2, 2, 1)
                        .check(command -> TreePath.of(command, 1))
                        .help(
                                "Returns a page of a set's values, in the order of their bytes.",
                                "path",
                                "offset",
                                "count"));
        sets.declareAlgebra(table);
    }

    private void range(ReadContext context, Command command, Reply reply) {
        long offset = TreeLimits.number("the offset", 0, Integer.MAX_VALUE, command, 2);
        long count = TreeLimits.number("the count", 1, Integer.MAX_VALUE, command, 3);
        reply.value(
                values(context, command, 1).stream().skip(offset).limit(count).toList());
    }

    private void declareAlgebra(CommandTable.Builder table) {
        combine(table, "set|union", atLeast(2), Set::addAll, "Returns what is in any of the sets.", "path ...");
        combine(
                table,
                "set|intersection",
                atLeast(3),
                Set::retainAll,
                "Returns what is in all of the sets.",
                "path",
                "path ...");
        combine(
                table,
                "set|difference",
                atLeast(3),
                Set::removeAll,
                "Returns what is in the first set and in none of the others.",
                "path",
                "path ...");
        combine(
                table,
                "set|symmetric-difference",
                arity(3),
                TreeSetNodeCommands::toggleAll,
                "Returns what is in one of two sets, but not in both.",
                "path",
                "path");
        compare(
                table,
                "set|subset",
                (one, other) -> other.containsAll(one),
                "Returns whether all of the first set is in the second.");
        compare(
                table,
                "set|superset",
                Collection::containsAll,
                "Returns whether all of the second set is in the first.");
    }

    private static void toggleAll(Set<byte[]> result, Collection<byte[]> other) {
        for (byte[] value : other) {
            if (!result.remove(value)) {
                result.add(value);
            }
        }
    }

    private void combine(
            CommandTable.Builder table,
            String name,
            Arity arity,
            BiConsumer<Set<byte[]>, Collection<byte[]>> operator,
            String summary,
            String... syntax) {
        table.read(
                name,
                arity,
                (context, command, reply) -> {
                    Set<byte[]> result = new TreeSet<>(values(context, command, 1));
                    for (int i = 2; i < command.count(); i++) {
                        operator.accept(result, values(context, command, i));
                    }
                    reply.set(result.size());
                    result.forEach(reply::bulk);
                },
                spec -> spec.keys(2, -1, 1)
                        .check(TreeSetNodeCommands::checkPaths)
                        .help(summary, syntax));
    }

    private void compare(
            CommandTable.Builder table,
            String name,
            BiPredicate<Collection<byte[]>, Collection<byte[]>> relation,
            String summary) {
        table.read(
                name,
                arity(3),
                (context, command, reply) ->
                        writeBoolean(relation.test(values(context, command, 1), values(context, command, 2)), reply),
                spec -> spec.keys(2, -1, 1)
                        .check(TreeSetNodeCommands::checkPaths)
                        .help(summary, "path", "path"));
    }

    private static void checkPaths(Command command) {
        for (int i = 1; i < command.count(); i++) {
            TreePath.of(command, i);
        }
    }

    private TreePSet<byte[]> values(ReadContext context, Command command, int argument) {
        TreePath path = TreePath.of(command, argument);
        return TreeNodeContent.require(
                        TreeNodeContent.ValueSet.class, tree.state().root().item(path, context), path)
                .values();
    }

    /**
     * Writes {@code true} or {@code false} as a word, because a number would be easy to confuse with the version beside
     * it.
     */
    private static void writeBoolean(boolean result, Reply reply) {
        reply.simple(Boolean.toString(result));
    }

    static List<TreeWriteOperation> operations() {
        TreeWriteOperation.ArgumentChecker arguments = command -> {
            TreePath.of(command, 1);
            TreeLimits.checkValue(command, 2);
            return 3;
        };
        List<String> syntax = List.of("path", "value");
        return List.of(
                new TreeWriteOperation(
                        "set|insert",
                        syntax,
                        arguments,
                        TreeSetNodeCommands::insert,
                        "Adds a value to a set. Returns false if it was there."),
                new TreeWriteOperation(
                        "set|remove",
                        syntax,
                        arguments,
                        TreeSetNodeCommands::remove,
                        "Removes a value from a set. Returns false if it was not there."));
    }

    private static void insert(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        TreeNodeContent.ValueSet before = draft.content(TreeNodeContent.ValueSet.class, path);
        TreeNodeContent.ValueSet after = before.plus(command.bytes(2));
        TreeLimits.checkValues(path, after.values().size(), after.bytes());
        change(draft, path, before, after, reply);
    }

    private static void remove(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        TreeNodeContent.ValueSet before = draft.content(TreeNodeContent.ValueSet.class, path);
        change(draft, path, before, before.minus(command.bytes(2)), reply);
    }

    private static void change(
            TreeTransaction draft,
            TreePath path,
            TreeNodeContent.ValueSet before,
            TreeNodeContent.ValueSet after,
            Reply reply) {
        boolean differs = after.values().size() != before.values().size();
        if (differs) {
            draft.change(path, after);
        }
        reply.array(2);
        writeBoolean(differs, reply);
        reply.integer(draft.require(path).version());
    }
}
