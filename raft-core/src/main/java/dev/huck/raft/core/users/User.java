package dev.huck.raft.core.users;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An ACL user's flags, passwords and permissions. Immutable; {@link SetUser} creates changed copies.
 *
 * @param isOn whether the user may log in
 * @param noPassword whether any password is accepted
 * @param sanitize Redis's flag {@code sanitize-payload} or {@code skip-sanitize-payload}, or empty; it has no effect in
 *     Huck
 * @param passwords SHA-256 hashes in hexadecimal
 * @param root the user's root selector
 * @param selectors the user's additional selectors
 */
public record User(
        boolean isOn,
        boolean noPassword,
        String sanitize,
        List<String> passwords,
        Selector root,
        List<Selector> selectors) {
    /** The name of the user that a connection has before it logs in. */
    public static final String DEFAULT = "default";

    /** A newly created user: disabled, without passwords and without permissions. */
    public static final User NEW = new User(false, false, "", List.of(), Selector.NOTHING, List.of());

    /** A user with all permissions who needs no password. */
    static final User OPEN = new User(true, true, "", List.of(), Selector.EVERYTHING, List.of());

    public User {
        passwords = List.copyOf(passwords);
        selectors = List.copyOf(selectors);
    }

    /** Returns a user with all permissions and the given password hash. */
    static User allowedAll(String hash) {
        return new User(true, false, "", List.of(hash), Selector.EVERYTHING, List.of());
    }

    /**
     * Whether a user name is invalid because it contains whitespace or NUL, which would split it when users are
     * printed.
     */
    public static boolean isInvalid(String name) {
        return KeyPattern.hasSpaces(name);
    }

    /** Whether the user has all permissions, including those for commands added in the future. */
    boolean mayAll() {
        return root.isAll();
    }

    /**
     * Checks whether the user may run a command.
     *
     * @param spec the command's specification; null if the state machine declares none
     * @return null if the command is allowed; otherwise the denial of the selector that passed the most checks
     */
    public @Nullable Denial check(@Nullable CommandSpec spec, Command command) {
        Denial farthest = root.check(spec, command);
        for (int i = 0; farthest != null && i < selectors.size(); i++) {
            Denial denial = selectors.get(i).check(spec, command);
            if (denial == null || denial.isAfter(farthest)) {
                farthest = denial;
            }
        }
        return farthest;
    }

    /** Whether the user may subscribe to a channel or to a channel pattern. */
    boolean mayHear(byte[] channel, boolean isPattern) {
        return root.allowsChannel(channel, isPattern)
                || selectors.stream().anyMatch(selector -> selector.allowsChannel(channel, isPattern));
    }

    /** Returns the user's flags, as {@code ACL GETUSER} shows them. */
    public List<String> flags() {
        List<String> flags = new ArrayList<>();
        flags.add(isOn ? "on" : "off");
        if (noPassword) {
            flags.add("nopass");
        }
        if (!sanitize.isEmpty()) {
            flags.add(sanitize);
        }
        return flags;
    }

    /**
     * Returns the commands, keys and channels of each selector, root selector first, as {@code ACL GETUSER} shows them.
     */
    public List<List<String>> rights() {
        List<List<String>> rights = new ArrayList<>();
        rights.add(rights(root));
        selectors.forEach(selector -> rights.add(rights(selector)));
        return rights;
    }

    private static List<String> rights(Selector selector) {
        return List.of(selector.commands().toString(), selector.keysText(), selector.channelsText());
    }

    /** Returns the ACL rules that recreate this user from a {@linkplain #NEW new} user, in Huck and in Redis. */
    public List<String> rules() {
        List<String> rules = new ArrayList<>(flags());
        passwords.forEach(hash -> rules.add("#" + hash));
        rules.addAll(List.of(root.toString().split(" ")));
        selectors.forEach(selector -> rules.add("(" + selector + ")"));
        return rules;
    }

    @Override
    public String toString() {
        return String.join(" ", rules());
    }
}
