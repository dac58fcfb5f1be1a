package dev.huck.raft.api;

import dev.huck.raft.api.command.CommandArgument;
import dev.huck.raft.api.command.KeySpec;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a command without its handler. Arity errors, {@code HELP}, {@code COMMAND} and
 * {@code COMMAND DOCS} are generated from this declaration.
 *
 * <p>A subcommand's name includes its parent command's name, as in {@code client|setname}. Its arity and key positions
 * count all arguments after the parent's name, including the subcommand's name: {@code CLIENT SETNAME x} has two
 * arguments.
 *
 * <p>The following flags change how a node handles a command. Of these, {@code COMMAND} shows only {@code denyoom} and
 * {@code internal}.
 *
 * <ul>
 *   <li>{@code denyoom}, {@code may_grow}: a write that is refused while the heap is nearly full.
 *   <li>{@code frees_memory}: a write that is accepted however full the heap is, as are those with the flag {@code admin}. Any other
 *       write is refused somewhat later than those with {@code denyoom}.
 *   <li>{@code audit}: the client's node logs who sent the command, with its arguments and its outcome. This applies to
 *       the commands of the default group's kind of state machine.
 *   <li>{@code may_replicate}: {@code CLIENT PAUSE WRITE} delays the command, even if it is not a {@code write}.
 *   <li>{@code no_resend}: a blocking command that changes state before it blocks. If its replica moves away, the command
 *       fails with {@code UNKNOWN} instead of being sent to another replica.
 *   <li>{@code internal}: the command is a replacement for another command. Only users with all permissions may send it
 *       directly.
 *   <li>{@code any_user}: every authenticated user who may use the group may send the command, which must not be a write.
 *   <li>{@code carries_command}: the first argument is followed by another command of the table, which this command runs. A user
 *       needs only the permissions for that other command, unless this one is {@code internal}. This command needs memory
 *       if the other one does.
 *   <li>{@code in_session}: the command may replace one of an exactly-once session, because it would replace a retry too.
 *   <li>{@code channel_first}, {@code channels_only}, {@code patterns_only}: the first argument is a channel, all
 *       arguments are channels, or all arguments are channel patterns. The user needs permission for those channels.
 * </ul>
 *
 * <p>The following flags are only for the commands of the node and the transport:
 *
 * <ul>
 *   <li>{@code while_full}: a client that connects beyond the {@linkplain Options#maxConnections connection limit} may
 *       still use the command.
 *   <li>{@code while_subscribed}: a RESP2 client may use the command while the client has subscriptions.
 *   <li>{@code never_queued}: the command runs at once inside a transaction; the state machine can't
 *       intercept it with {@code RedisHooks.takes}.
 *   <li>{@code reserved}: a built-in command that a state machine can't replace with its own.
 * </ul>
 *
 * @param name the command's name, in lower case
 * @param arity the number of arguments
 * @param flags Redis's flags, such as {@code write}, {@code readonly}, {@code fast}, {@code admin}, and the flags
 *     listed above
 * @param firstKey position of the first key among the arguments, from 1; 0 for none
 * @param lastKey position of the last key; negative counts from the end
 * @param keyStep distance between keys; 0 for none
 * @param summary one sentence for help; may be empty
 * @param arguments the arguments, for help, such as {@code key}, {@code [message]}, {@code key value ...} or
 *     {@code [EX seconds|PX milliseconds]}; without the subcommand's name
 * @param group the group in help, such as {@code string}; may be empty
 * @param categories ACL categories, such as {@code @string}, in addition to those implied by the flags
 * @param keySpecs key specifications, for keys that {@code firstKey}, {@code lastKey} and {@code keyStep} can't fully
 *     describe
 * @param keyPrefixes returns the prefixes of the keys that a command reaches without naming them; null for none
 * @param check checks the arguments without accessing data and throws a {@link CommandException} if they are invalid;
 *     null for none
 */
public record CommandSpec(
        String name,
        Arity arity,
        Set<String> flags,
        int firstKey,
        int lastKey,
        int keyStep,
        String summary,
        List<String> arguments,
        String group,
        Set<String> categories,
        List<KeySpec> keySpecs,
        @Nullable Function<Command, List<String>> keyPrefixes,
        @Nullable Consumer<Command> check) {

    /** Checks the name and copies the collections. */
    public CommandSpec {
        if (name.isEmpty() || !name.equals(name.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("a command's name must be lower case and not empty: '" + name + "'");
        }
        flags = Set.copyOf(flags);
        arguments = List.copyOf(arguments);
        categories = Set.copyOf(categories);
        keySpecs = keySpecs.isEmpty() && firstKey > 0
                ? List.of(KeySpec.range(firstKey, lastKey, keyStep).access(access(flags)))
                : List.copyOf(keySpecs);
    }

    /** Returns the default key access flags, which depend on whether the command is read-only. */
    private static String[] access(Set<String> flags) {
        return flags.contains("readonly") ? new String[] {"RO", "access"} : new String[] {"RW", "access", "update"};
    }

    /**
     * Creates a description without keys.
     *
     * @param name the command's name, in lower case
     * @param arity the number of arguments
     * @param flags Redis's flags
     * @return the new description; refine it with methods such as {@code keys} and {@code help}
     */
    public static CommandSpec of(String name, Arity arity, String... flags) {
        return new CommandSpec(name, arity, Set.of(flags), 0, 0, 0, "", List.of(), "", Set.of(), List.of(), null, null);
    }

    /**
     * Creates a description from a command's syntax, such as {@code append key value ...} or
     * {@code set key value [EX seconds]}. The arity is derived from the syntax.
     *
     * @param syntax the name in lower case, and the arguments as in help
     * @return the new description
     * @throws IllegalArgumentException if a bracket is missing, or something follows {@code ...}
     */
    public static CommandSpec parse(String syntax) {
        if (!bracketsMatch(syntax) || syntax.matches(".*\\.\\.\\.\\s+[^\\s\\]].*")) {
            throw new IllegalArgumentException("invalid syntax '" + syntax
                    + "': close each bracket, and let nothing follow '...' outside of brackets");
        }
        String[] words = syntax.strip().split("\\s+", 2);
        String[] arguments = words.length == 1 ? new String[0] : new String[] {words[1]};
        CommandSpec spec = of(words[0], Arity.atLeast(0)).help("", arguments);
        return new CommandSpec(
                spec.name,
                Arity.of(spec.syntax()),
                Set.of(),
                0,
                0,
                0,
                "",
                spec.arguments,
                "",
                Set.of(),
                List.of(),
                null,
                null);
    }

    private static boolean bracketsMatch(String syntax) {
        int open = 0;
        for (int i = 0; i < syntax.length() && open >= 0; i++) {
            char c = syntax.charAt(i);
            open += c == '[' ? 1 : c == ']' ? -1 : 0;
        }
        return open == 0;
    }

    /**
     * Sets the positions of the keys among the arguments.
     *
     * @param first position of the first key, from 1
     * @param last position of the last key; negative counts from the end
     * @param step distance between keys
     * @return the new description
     */
    public CommandSpec keys(int first, int last, int step) {
        return new CommandSpec(
                name,
                arity,
                flags,
                first,
                last,
                step,
                summary,
                arguments,
                group,
                categories,
                List.of(),
                keyPrefixes,
                check);
    }

    /**
     * Sets the keys with Redis 7's key specifications. The positions of {@link #keys(int, int, int)} are derived from
     * the specifications; if those positions can't describe all keys, the flag {@code movablekeys} is set.
     *
     * @param specs the specifications of all keys
     * @return the new description
     */
    public CommandSpec keys(KeySpec... specs) {
        int first = 0;
        int last = 0;
        int step = 0;
        boolean movable = false;
        for (KeySpec spec : specs) {
            boolean range = spec.keyword().isEmpty() && !spec.counted();
            if (range && first == 0) {
                first = spec.begin();
                step = spec.step();
            } else if (!range || step != 1 || spec.step() != 1 || spec.begin() != last + 1) {
                movable = true;
                continue;
            }
            last = spec.last() < 0 ? spec.last() : spec.begin() + spec.last();
            movable |= spec.access().contains("incomplete");
        }
        Set<String> all = movable ? with(flags, "movablekeys") : flags;
        return new CommandSpec(
                name,
                arity,
                all,
                first,
                last,
                step,
                summary,
                arguments,
                group,
                categories,
                List.of(specs),
                keyPrefixes,
                check);
    }

    /**
     * Declares that the command reaches keys that it does not name, as a command does that lists a directory. A user then needs a
     * key pattern that covers all keys with each prefix, such as {@code ~shop:*} for {@code shop:orders:}.
     *
     * @param prefixes returns a command's prefixes, and depends only on the command. It may throw a {@link CommandException} for a
     *     command that the {@linkplain #check(Consumer) check} refuses too
     * @return the new description
     */
    public CommandSpec keyPrefixes(Function<Command, List<String>> prefixes) {
        return new CommandSpec(
                name,
                arity,
                flags,
                firstKey,
                lastKey,
                keyStep,
                summary,
                arguments,
                group,
                categories,
                keySpecs,
                prefixes,
                check);
    }

    /**
     * Adds command flags.
     *
     * @param more Redis's flags
     * @return the new description
     */
    public CommandSpec flags(String... more) {
        Set<String> all = with(flags, more);
        return new CommandSpec(
                name,
                arity,
                all,
                firstKey,
                lastKey,
                keyStep,
                summary,
                arguments,
                group,
                categories,
                keySpecs,
                keyPrefixes,
                check);
    }

    /**
     * Declares how a cluster with shards routes the command. The tips are kept among the flags, and {@code COMMAND} does
     * not show them. {@link CommandTable.Builder#build} refuses tips that do not fit the command.
     *
     * @param tips such as {@code request_policy:all_shards}; {@link CommandTips} lists them
     * @return the new description
     * @throws IllegalArgumentException if a tip has an unknown name
     */
    public CommandSpec tips(String... tips) {
        for (String tip : tips) {
            if (!CommandTips.isTip(tip)) {
                throw new IllegalArgumentException(
                        "unknown tip '" + tip + "': begin it with request_policy:, response_policy: or transaction:");
            }
        }
        return flags(tips);
    }

    /**
     * Sets the help text.
     *
     * @param text one sentence
     * @param names the arguments' names; optional ones in brackets
     * @return the new description
     */
    public CommandSpec help(String text, String... names) {
        return new CommandSpec(
                name,
                arity,
                flags,
                firstKey,
                lastKey,
                keyStep,
                text,
                List.of(names),
                group,
                categories,
                keySpecs,
                keyPrefixes,
                check);
    }

    /**
     * Sets the group under which the command appears in the help.
     *
     * @param title the group's name in help
     * @return the new description
     */
    public CommandSpec group(String title) {
        return new CommandSpec(
                name,
                arity,
                flags,
                firstKey,
                lastKey,
                keyStep,
                summary,
                arguments,
                title,
                categories,
                keySpecs,
                keyPrefixes,
                check);
    }

    /**
     * Adds ACL categories.
     *
     * @param more the categories to add, such as {@code @dangerous}
     * @return the new description
     */
    public CommandSpec categories(String... more) {
        Set<String> all = with(categories, more);
        return new CommandSpec(
                name,
                arity,
                flags,
                firstKey,
                lastKey,
                keyStep,
                summary,
                arguments,
                group,
                all,
                keySpecs,
                keyPrefixes,
                check);
    }

    /**
     * Sets a validation of the arguments. Commands that fail the validation are never written to the log.
     *
     * @param refuse throws a {@link CommandException} for invalid arguments. It must depend only on the command,
     *     because every node runs it again when it applies the command
     * @return the new description
     */
    public CommandSpec check(Consumer<Command> refuse) {
        return new CommandSpec(
                name,
                arity,
                flags,
                firstKey,
                lastKey,
                keyStep,
                summary,
                arguments,
                group,
                categories,
                keySpecs,
                keyPrefixes,
                refuse);
    }

    /**
     * All ACL categories of the command: the declared ones and, as in Redis, those implied by its flags.
     *
     * @return sorted names, such as {@code @write}
     */
    public Set<String> allCategories() {
        Set<String> all = new TreeSet<>(categories);
        for (String flag : flags) {
            switch (flag) {
                case "write", "pubsub", "blocking" -> all.add("@" + flag);
                case "readonly" -> {
                    if (!categories.contains("@scripting")) {
                        all.add("@read");
                    }
                }
                case "admin" -> all.addAll(List.of("@admin", "@dangerous"));
                default -> {}
            }
        }
        all.add(flags.contains("fast") ? "@fast" : "@slow");
        return all;
    }

    /**
     * The parsed arguments.
     *
     * @return the arguments, in order
     */
    public List<CommandArgument> syntax() {
        return arguments.stream()
                .flatMap(text -> CommandSyntaxParser.parse(text).stream())
                .toList();
    }

    /**
     * Checks a command's number of arguments and runs its {@linkplain #check(Consumer) check}.
     *
     * @param command the command
     * @throws CommandException if the command is invalid, with Redis's text
     */
    public void accept(Command command) {
        if (!arity.accepts(command.count())) {
            throw CommandException.wrongNumberOfArguments(name);
        }
        if (check != null) {
            check.accept(command);
        }
    }

    private static Set<String> with(Set<String> some, String... more) {
        Set<String> all = new HashSet<>(some);
        all.addAll(List.of(more));
        return all;
    }
}
