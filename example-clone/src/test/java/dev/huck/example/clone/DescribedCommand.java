package dev.huck.example.clone;

import dev.huck.harness.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A command as a node describes it, with all its subcommands: what is known of a command without knowing the command.
 *
 * @param name with its command's, as in {@code client|kill}
 * @param arity as in Redis: with the name, and negative for "or more"
 * @param flags Redis's
 * @param categories without {@code @}
 */
record DescribedCommand(String name, int arity, Set<String> flags, Set<String> categories) {

    /** All commands that a node has, without those that only have subcommands. */
    static List<DescribedCommand> of(Wire node) throws IOException {
        List<DescribedCommand> all = new ArrayList<>();
        collect((List<?>) node.call("COMMAND"), all);
        return all;
    }

    private static void collect(List<?> described, List<DescribedCommand> all) {
        for (Object each : described) {
            List<?> fields = (List<?>) each;
            List<?> subcommands = (List<?>) fields.get(9);
            String name = (String) fields.get(0);
            if (subcommands.isEmpty() || name.equals("command")) {
                Set<String> categories = new TreeSet<>();
                words(fields.get(6)).forEach(category -> categories.add(category.substring(1)));
                all.add(new DescribedCommand(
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

    /** The shortest command of this kind. Its arguments mean nothing. */
    Object[] shortest() {
        List<Object> words = new ArrayList<>(List.of(name.split("\\|")));
        while (words.size() < Math.abs(arity)) {
            words.add("ON");
        }
        return words.toArray();
    }
}
