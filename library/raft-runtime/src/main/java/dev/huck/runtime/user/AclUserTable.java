package dev.huck.runtime.user;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ACL users of a cluster, by name. The table is part of the replicated state: only log entries change it, so it is
 * the same on every node, and snapshots include it. Immutable, because connections read it on other threads.
 *
 * @param users the users sorted by name; includes {@code default} only after that user has been changed
 * @param latestSet the name and the rules, if {@link #set} has made this table. Not part of a snapshot
 */
public record AclUserTable(SortedMap<String, AclUser> users, List<String> latestSet) {
    /** The tag byte that precedes the user table in a snapshot. Other sections of a snapshot have other tags. */
    public static final byte FORMAT = 3;

    /** The table without any users. */
    public static final AclUserTable EMPTY = new AclUserTable(Collections.emptySortedMap());

    public AclUserTable {
        users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    }

    public AclUserTable(SortedMap<String, AclUser> users) {
        this(users, List.of());
    }

    /** Whether the latest change of any user has applied these rules to this user. */
    boolean isResultOf(String name, List<String> rules) {
        return latestSet.equals(words(name, rules));
    }

    private static List<String> words(String name, List<String> rules) {
        return Stream.concat(Stream.of(name), rules.stream()).toList();
    }

    /** Whether this is the same instance as another table. Each change creates a new instance. */
    // This runs for each command, and returning false for equal tables is harmless.
    @SuppressWarnings("ReferenceEquality")
    public boolean isSame(AclUserTable other) {
        return this == other;
    }

    public @Nullable AclUser get(String name) {
        return users.get(name);
    }

    /**
     * Creates or changes a user.
     *
     * @param base the initial rules if the user is not in the table yet; empty for a new user
     * @throws AclRuleException if a rule can't be applied
     */
    public AclUserTable set(String name, List<String> base, List<String> rules) throws AclRuleException {
        AclUser before = users.get(name);
        if (before == null) {
            before = AclRuleParser.apply(AclUser.NEW, base, KnownCommandNames.ANY);
        }
        TreeMap<String, AclUser> changed = new TreeMap<>(users);
        changed.put(name, AclRuleParser.apply(before, rules, KnownCommandNames.ANY));
        return new AclUserTable(changed, words(name, rules));
    }

    /** Returns this table with the other table's user {@code default}, unless this table has its own. */
    public AclUserTable withDefaultUserOf(AclUserTable other) {
        TreeMap<String, AclUser> changed = new TreeMap<>(users);
        changed.computeIfAbsent(AclUser.DEFAULT, other::get);
        return new AclUserTable(changed);
    }

    /** Removes users; those that do not exist are skipped. */
    public AclUserTable delete(List<String> names) {
        TreeMap<String, AclUser> changed = new TreeMap<>(users);
        names.forEach(changed::remove);
        return new AclUserTable(changed);
    }

    /**
     * Parses a user table from lines of text.
     *
     * @param lines one line for each user: the name and the rules, separated by spaces
     * @throws AclRuleException if a line has an invalid rule
     */
    public static AclUserTable of(List<String> lines) throws AclRuleException {
        TreeMap<String, AclUser> users = new TreeMap<>();
        for (String line : lines) {
            List<String> words = List.of(line.split(" "));
            users.put(
                    words.get(0),
                    AclRuleParser.apply(AclUser.NEW, words.subList(1, words.size()), KnownCommandNames.ANY));
        }
        return new AclUserTable(users);
    }

    /** Estimates the memory of the users. Takes time in proportion to their patterns. */
    public long bytes() {
        return users.values().stream()
                .flatMap(user -> Stream.concat(Stream.of(user.root()), user.selectors().stream()))
                .mapToLong(AclSelector::bytes)
                .sum();
    }

    /** Returns the table as lines of text that {@link #of(List)} parses. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        users.forEach((name, user) -> lines.add(name + " " + user));
        return lines;
    }

    /**
     * Writes the table to a snapshot. An empty table writes nothing, so that builds without ACL support can read the
     * snapshot.
     */
    public void writeTo(DataOutput out) throws IOException {
        if (users.isEmpty()) {
            return;
        }
        out.writeByte(FORMAT);
        out.writeInt(users.size());
        for (Map.Entry<String, AclUser> each : users.entrySet()) {
            byte[] line = Latin1Strings.bytes(each.getKey() + " " + each.getValue());
            out.writeInt(line.length);
            out.write(line);
        }
    }

    /**
     * Reads a table that {@link #writeTo} wrote; the caller has already read the tag byte.
     *
     * @param in the snapshot's input, which is left positioned after the table
     * @throws IOException if the data is invalid
     */
    public static AclUserTable read(DataInput in) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] line = new byte[in.readInt()];
            in.readFully(line);
            lines.add(Latin1Strings.of(line));
        }
        try {
            return of(lines);
        } catch (AclRuleException e) {
            throw new IOException("the snapshot has a user that this build can't read: " + e.getMessage(), e);
        }
    }
}
