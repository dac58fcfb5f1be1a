package dev.huck.runtime.user;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ACL user's flags, passwords and permissions. Immutable; {@link AclRuleParser} creates changed copies.
 *
 * @param isOn whether the user may log in
 * @param noPassword whether any password is accepted
 * @param sanitize Redis's flag {@code sanitize-payload} or {@code skip-sanitize-payload}, or empty; it has no effect in
 *     Huck
 * @param passwords SHA-256 hashes in hexadecimal
 */
public record AclUser(
        boolean isOn,
        boolean noPassword,
        String sanitize,
        List<String> passwords,
        AclSelector root,
        List<AclSelector> selectors) {
    /** The name of the user that a connection has before it logs in. */
    public static final String DEFAULT = "default";

    /** A newly created user: disabled, without passwords and without permissions. */
    public static final AclUser NEW = new AclUser(false, false, "", List.of(), AclSelector.NOTHING, List.of());

    /** A user with all permissions who needs no password. */
    static final AclUser UNRESTRICTED = new AclUser(true, true, "", List.of(), AclSelector.EVERYTHING, List.of());

    public AclUser {
        passwords = List.copyOf(passwords);
        selectors = List.copyOf(selectors);
    }

    /** Returns a user with all permissions and the given password hash. */
    static AclUser unrestrictedWithPassword(String hash) {
        return new AclUser(true, false, "", List.of(hash), AclSelector.EVERYTHING, List.of());
    }

    /**
     * Whether a user name is invalid because it contains whitespace or NUL, which would split it when users are
     * printed.
     */
    public static boolean isInvalidName(String name) {
        return AclKeyPattern.hasSpaces(name);
    }

    /** Whether the user has all permissions, including those for commands added in the future. */
    boolean hasAllPermissions() {
        return root.allowsAll();
    }

    /** Whether the user may run {@code ACL SETUSER}, and so can get all permissions. */
    boolean mayChangeUsers() {
        return allSelectors()
                .anyMatch(selector ->
                        selector.groups().allowsAll() && selector.commands().allowsSetUser());
    }

    /**
     * Checks whether the user may run a command.
     *
     * @param spec the command's specification; null if the state machine declares none
     * @param scope the groups that the command concerns
     * @return null if the command is allowed; otherwise the denial of the selector that passed the most checks
     */
    public @Nullable AclDenial check(@Nullable CommandSpec spec, Command command, AclScope scope) {
        AclDenial farthest = root.check(spec, command, scope);
        for (int i = 0; farthest != null && i < selectors.size(); i++) {
            AclDenial denial = selectors.get(i).check(spec, command, scope);
            if (denial == null || denial.isAfter(farthest)) {
                farthest = denial;
            }
        }
        return farthest;
    }

    /** Whether the user may subscribe to a channel or to a channel pattern of a group. */
    boolean maySubscribe(String group, byte[] channel, boolean isPattern) {
        return selectorsOf(group).anyMatch(selector -> selector.allowsChannel(channel, isPattern));
    }

    boolean mayReadKey(String group, byte[] key) {
        return selectorsOf(group).anyMatch(selector -> selector.allowsReading(key));
    }

    /** Returns the patterns of the keys that the user may read in a group. */
    Set<String> readablePatterns(String group) {
        return selectorsOf(group).flatMap(AclSelector::readablePatterns).collect(Collectors.toSet());
    }

    /** Whether any of the user's selectors is limited to groups. */
    public boolean hasGroupRules() {
        return allSelectors().anyMatch(selector -> !selector.groups().allowsAll());
    }

    /** Whether the user's group rules leave the user any permission in a group. */
    public boolean mayUseGroup(String group) {
        return !hasGroupRules() || allSelectors().anyMatch(selector -> selector.allowsGroup(group));
    }

    /** Returns a user without flags and passwords, who has only the selectors that apply in a group. */
    AclUser permissionsIn(String group) {
        return new AclUser(
                false,
                false,
                "",
                List.of(),
                root.groups().allows(group) ? root : AclSelector.NOTHING,
                selectors.stream().filter(each -> each.groups().allows(group)).toList());
    }

    private Stream<AclSelector> selectorsOf(String group) {
        return allSelectors().filter(selector -> selector.groups().allows(group));
    }

    private Stream<AclSelector> allSelectors() {
        return Stream.concat(Stream.of(root), selectors.stream());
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
     * Returns the commands, keys, channels and, if they are limited, the groups of each selector, root selector first,
     * as {@code ACL GETUSER} shows them.
     */
    public List<List<String>> permissions() {
        List<List<String>> rights = new ArrayList<>();
        rights.add(permissions(root));
        selectors.forEach(selector -> rights.add(permissions(selector)));
        return rights;
    }

    private static List<String> permissions(AclSelector selector) {
        String commands = selector.commands().toString();
        return selector.groups().allowsAll()
                ? List.of(commands, selector.keysText(), selector.channelsText())
                : List.of(
                        commands,
                        selector.keysText(),
                        selector.channelsText(),
                        String.join(",", selector.groups().names()));
    }

    /** Returns the ACL rules that recreate this user from a {@linkplain #NEW new} user. */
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
