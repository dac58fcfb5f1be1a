package dev.huck.example.clone;

import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * One command or subcommand as the reply to {@code COMMAND} describes it.
 *
 * @param name the command name; a subcommand includes its parent, as in {@code client|kill}
 * @param arity the arity as in Redis: it counts the command name, and is negative for "at least"
 * @param flags the Redis command flags
 * @param categories the ACL categories, without the leading {@code @}
 */
record CommandInfoEntry(String name, int arity, Set<String> flags, Set<String> categories) {

    /** Returns all commands and subcommands of a node, except for commands that only contain subcommands. */
    static List<CommandInfoEntry> of(RespTestClient node) throws IOException {
        List<CommandInfoEntry> all = new ArrayList<>();
        collect((List<?>) node.call("COMMAND"), all);
        return all;
    }

    private static void collect(List<?> described, List<CommandInfoEntry> all) {
        for (Object each : described) {
            List<?> fields = (List<?>) each;
            List<?> subcommands = (List<?>) fields.get(9);
            String name = (String) fields.get(0);
            if (subcommands.isEmpty() || name.equals("command")) {
                Set<String> categories = new TreeSet<>();
                words(fields.get(6)).forEach(category -> categories.add(category.substring(1)));
                all.add(new CommandInfoEntry(
                        name, ((Long) fields.get(1)).intValue(), words(fields.get(2)), categories));
            }
            collect(subcommands, all);
        }
    }

    private static Set<String> words(Object list) {
        Set<String> words = new TreeSet<>();
        ((List<?>) list).forEach(word -> words.add((String) word));
        return words;
    }

    /** Returns an invocation of this command with the minimum number of arguments, all of which are dummies. */
    Object[] shortest() {
        List<Object> words = new ArrayList<>(List.of(name.split("\\|")));
        while (words.size() < Math.abs(arity)) {
            words.add("ON");
        }
        return words.toArray();
    }
}
