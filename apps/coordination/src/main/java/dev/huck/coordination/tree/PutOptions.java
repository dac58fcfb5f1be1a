package dev.huck.coordination.tree;

import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.coordination.tree.state.StoredTreeItem;
import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the options {@code TYPE}, {@code TTL}, {@code SESSION} and {@code IF} of a write, in any order. Parsing stops
 * at the first other word.
 */
final class PutOptions {
    /** One hundred years. */
    private static final long MAX_TTL_SECONDS = 3_155_760_000L;
    /** Only printable ASCII, so that the content type can be sent unchanged as an HTTP header. */
    private static final Pattern TYPE = Pattern.compile("[\\x21-\\x7e][\\x20-\\x7e]{0,254}");

    private final Command command;
    private int end;
    private String type = TreeNodeContent.Blob.TEXT;
    private long ttl;
    private @Nullable UUID session;
    private @Nullable ItemCondition condition;

    /** The condition of the option {@code IF}, on an item or on its absence. */
    private interface ItemCondition {
        /** Returns why the condition is not met; null if it is met. */
        @Nullable
        String failure(@Nullable StoredTreeItem item);
    }

    private PutOptions(Command command, int from, Set<String> allowed) {
        this.command = command;
        this.end = from;
        Set<String> given = new HashSet<>();
        while (end < command.count()) {
            String word = allowed.stream().filter(this::isNext).findFirst().orElse("");
            if (word.isEmpty()) {
                break;
            }
            if (!given.add(word)) {
                throw new CommandException("ERR " + word.toUpperCase(Locale.ROOT) + " can be given only once"
                        + (word.equals("if") ? "; CAS takes several conditions" : ""));
            }
            end++;
            switch (word) {
                case "type" -> type = type(command.string(end++));
                case "ttl" -> ttl = ttl(command, end++);
                case "session" -> session = SessionIdArgument.of(command, end++);
                default -> condition = condition(allowed.contains("type"));
            }
        }
        if (ttl != 0 && session != null) {
            throw new CommandException(
                    "ERR give TTL or SESSION, not both: a key of a session lives as long as the session");
        }
    }

    static PutOptions ofPut(Command command, int from) {
        return new PutOptions(command, from, Set.of("type", "ttl", "session", "if"));
    }

    static PutOptions ofCreate(Command command, int from) {
        return new PutOptions(command, from, Set.of("ttl", "session"));
    }

    static PutOptions ofRefresh(Command command, int from) {
        PutOptions options = new PutOptions(command, from, Set.of("ttl", "if"));
        if (options.ttl == 0) {
            throw new CommandException("ERR give the new time to live: KEY REFRESH path TTL seconds");
        }
        return options;
    }

    static PutOptions ofDelete(Command command, int from) {
        return new PutOptions(command, from, Set.of("if"));
    }

    private boolean isNext(String word) {
        return end < command.count() && command.is(end, word);
    }

    private static String type(String text) {
        if (!TYPE.matcher(text).matches()) {
            throw new CommandException("ERR a type is up to 255 printable ASCII characters, such as application/json");
        }
        return text.intern();
    }

    private static long ttl(Command command, int argument) {
        return TreeLimits.number("TTL", 1, MAX_TTL_SECONDS, command, argument);
    }

    private ItemCondition condition(boolean mayBeMissing) {
        if (mayBeMissing && isNext("missing")) {
            end++;
            return item -> item == null ? null : "exists, with index " + item.updated();
        }
        if (isNext("exists")) {
            end++;
            return item -> item == null ? "does not exist" : null;
        }
        if (isNext("index")) {
            long index = command.integer(end + 1);
            end += 2;
            return item -> item == null
                    ? "does not exist"
                    : item.updated() == index ? null : "has index " + item.updated() + ", not " + index;
        }
        if (isNext("value")) {
            byte[] value = command.bytes(end + 1);
            end += 2;
            return item -> item == null
                    ? "does not exist"
                    : item.content() instanceof TreeNodeContent.Blob blob && Arrays.equals(blob.bytes(), value)
                            ? null
                            : "has another value, with index " + item.updated();
        }
        throw new CommandException(
                "ERR IF takes " + (mayBeMissing ? "MISSING, " : "") + "EXISTS, INDEX number or VALUE value");
    }

    /** Returns the index of the first argument after the options. */
    int end() {
        return end;
    }

    String type() {
        return type;
    }

    /** Returns the expiry time of the item, in the form of {@link StoredTreeItem#deadline}. */
    long deadline(long now) {
        return ttl == 0 ? StoredTreeItem.NO_DEADLINE : now + ttl * StoredTreeItem.SECOND;
    }

    /** Returns the session to which the item is to belong; null for none. */
    @Nullable
    UUID session() {
        return session;
    }

    boolean isConditional() {
        return condition != null;
    }

    /** Throws {@code CONFLICT} unless the condition is met. */
    void check(TreePath path, @Nullable StoredTreeItem item) {
        String failure = condition == null ? null : condition.failure(item);
        if (failure != null) {
            throw new CommandException("CONFLICT " + path + " " + failure);
        }
    }
}
