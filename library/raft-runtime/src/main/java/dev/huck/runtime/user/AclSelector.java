package dev.huck.runtime.user;

import dev.huck.common.Glob;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.command.KeySpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ACL selector: a set of commands, keys and channels that are allowed together. A command may run if one of the
 * user's selectors allows the command and all of its keys and channels. Immutable.
 *
 * @param allKeys whether any key may be used
 * @param keys the patterns of allowed keys; empty if all keys are allowed
 * @param allChannels whether any channel may be used
 * @param channels the patterns of allowed channels; empty if all channels are allowed
 * @param groups the groups in which the selector applies
 */
public record AclSelector(
        AclCommandRules commands,
        boolean allKeys,
        List<AclKeyPattern> keys,
        boolean allChannels,
        List<String> channels,
        AclGroupRule groups) {
    static final AclSelector NOTHING =
            new AclSelector(AclCommandRules.NONE, false, List.of(), false, List.of(), AclGroupRule.ALL);
    static final AclSelector EVERYTHING =
            new AclSelector(AclCommandRules.ALL, true, List.of(), true, List.of(), AclGroupRule.ALL);

    /** The flags of Redis's key specifications that mean that a command modifies the key. */
    private static final Set<String> WRITE_ACCESS_FLAGS = Set.of("insert", "update", "delete");

    private static final int SELECTOR_BYTES = 1024;
    private static final int PATTERN_BYTES = 128;

    public AclSelector {
        keys = List.copyOf(keys);
        channels = List.copyOf(channels);
    }

    /** Estimates the memory of this selector. A pattern of keys is kept as text and as bytes. */
    long bytes() {
        return SELECTOR_BYTES
                + keys.stream()
                        .mapToLong(key -> PATTERN_BYTES + 2L * key.text().length())
                        .sum()
                + channels.stream()
                        .mapToLong(channel -> PATTERN_BYTES + (long) channel.length())
                        .sum();
    }

    boolean allowsAll() {
        return allKeys && allChannels && commands.allowsAll() && groups.allowsAll();
    }

    /** Whether this selector may allow any command in a group. */
    boolean allowsGroup(String group) {
        return groups.allows(group) && !commands.equals(AclCommandRules.NONE);
    }

    /** Returns this selector with one ACL rule applied. */
    AclSelector with(String rule, KnownCommandNames known) throws AclRuleException {
        if (AclGroupRule.isGroupRule(rule)) {
            return new AclSelector(commands, allKeys, keys, allChannels, channels, AclGroupRule.parse(rule));
        }
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "allkeys", "~*", "%rw~*", "%wr~*" -> {
                return new AclSelector(commands, true, List.of(), allChannels, channels, groups);
            }
            case "resetkeys" -> {
                return new AclSelector(commands, false, List.of(), allChannels, channels, groups);
            }
            case "allchannels", "&*" -> {
                return new AclSelector(commands, allKeys, keys, true, List.of(), groups);
            }
            case "resetchannels" -> {
                return new AclSelector(commands, allKeys, keys, false, List.of(), groups);
            }
            case "allcommands" -> {
                return with(AclCommandRules.ALL);
            }
            case "nocommands" -> {
                return with(AclCommandRules.NONE);
            }
            default -> {
                return switch (rule.charAt(0)) {
                    case '+', '-' -> with(commands.with(rule, known));
                    case '~', '%' -> withKeys(rule);
                    case '&' -> withChannel(rule);
                    default -> throw new AclRuleException(AclRuleException.SYNTAX);
                };
            }
        }
    }

    private AclSelector with(AclCommandRules changed) {
        return new AclSelector(changed, allKeys, keys, allChannels, channels, groups);
    }

    private AclSelector withKeys(String rule) throws AclRuleException {
        if (allKeys) {
            throw new AclRuleException(AclRuleException.patternAfterWildcard("allkeys", "patterns", "resetkeys"));
        }
        AclKeyPattern added = AclKeyPattern.parse(rule);
        List<AclKeyPattern> all = new ArrayList<>(keys);
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).text().equals(added.text())) {
                all.set(i, all.get(i).mergeAccess(added));
                return withKeys(all);
            }
        }
        all.add(added);
        return withKeys(all);
    }

    /**
     * Read access plus write access to all keys is normalised to {@code allkeys}, so that a user is unchanged after
     * being printed and parsed again.
     */
    private AclSelector withKeys(List<AclKeyPattern> changed) {
        boolean all = changed.stream().anyMatch(key -> key.toString().equals("~*"));
        return new AclSelector(commands, all, all ? List.of() : changed, allChannels, channels, groups);
    }

    private AclSelector withChannel(String rule) throws AclRuleException {
        if (allChannels) {
            throw new AclRuleException(
                    AclRuleException.patternAfterWildcard("allchannels", "channels", "resetchannels"));
        }
        if (AclKeyPattern.hasSpaces(rule)) {
            throw new AclRuleException(AclRuleException.SYNTAX);
        }
        List<String> all = new ArrayList<>(channels);
        if (!all.contains(rule.substring(1))) {
            all.add(rule.substring(1));
        }
        return new AclSelector(commands, allKeys, keys, false, all, groups);
    }

    /**
     * Checks whether this selector allows a command.
     *
     * @param spec the command's specification; null if the state machine declares none. The command's keys are then
     *     unknown, so it needs access to all keys
     * @param scope the groups that the command concerns
     * @return the denial; null if the command is allowed
     */
    @Nullable
    AclDenial check(@Nullable CommandSpec spec, Command command, AclScope scope) {
        boolean needsAll = spec == null ? !allKeys : spec.flags().contains("internal") && !allowsAll();
        if (needsAll || !commands.isAllowed(spec, command) || (scope.needsAllGroups() && !groups.allowsAll())) {
            return new AclDenial(
                    AclDenial.Reason.COMMAND, spec == null ? Latin1Strings.of(command.name()) : spec.name(), -1);
        }
        String group = scope.group();
        if (group != null && !groups.allows(group)) {
            return new AclDenial(AclDenial.Reason.GROUP, Latin1Strings.printable(group), -1);
        }
        if (spec == null) {
            return null;
        }
        AclDenial denial = allKeys ? null : checkKeys(spec, command);
        return denial == null && !allChannels ? checkChannels(spec.flags(), command) : denial;
    }

    private @Nullable AclDenial checkKeys(CommandSpec spec, Command command) {
        for (KeySpec where : spec.keySpecs()) {
            Set<String> access = where.access();
            if (access.contains("not_key")) {
                int[] places = command.keyPlaces(where);
                if (access.contains("incomplete") && places.length > 0) {
                    // This argument refers to keys that depend on the stored data, so the command needs access to all
                    // keys.
                    return new AclDenial(AclDenial.Reason.KEY, Latin1Strings.of(command.bytes(places[0])), places[0]);
                }
                continue;
            }
            boolean isDescribed = access.contains("RO") || access.contains("access");
            boolean writes = access.stream().anyMatch(WRITE_ACCESS_FLAGS::contains)
                    || (!isDescribed && !spec.flags().contains("readonly"));
            boolean reads = access.isEmpty() || (access.contains("access") && !isSetWithoutGet(access, command));
            for (int place : command.keyPlaces(where)) {
                if (!allows(command.bytes(place), reads, writes)) {
                    return new AclDenial(AclDenial.Reason.KEY, Latin1Strings.of(command.bytes(place)), place);
                }
            }
        }
        return checkPrefixes(spec, command);
    }

    private @Nullable AclDenial checkPrefixes(CommandSpec spec, Command command) {
        Function<Command, List<String>> declared = spec.keyPrefixes();
        if (declared == null) {
            return null;
        }
        List<String> prefixes;
        try {
            prefixes = declared.apply(command);
        } catch (CommandException invalid) {
            return null; // The command's own check refuses it, and says why.
        }
        boolean writes = !spec.flags().contains("readonly");
        for (String prefix : prefixes) {
            byte[] bytes = prefix.getBytes(StandardCharsets.UTF_8);
            if (keys.stream().noneMatch(pattern -> pattern.allowsPrefix(bytes, writes))) {
                return new AclDenial(AclDenial.Reason.KEY_PREFIX, Latin1Strings.printable(Latin1Strings.of(bytes)), -1);
            }
        }
        return null;
    }

    /** Returns the patterns of the keys that may be read. */
    Stream<String> readablePatterns() {
        return allKeys
                ? Stream.of("*")
                : keys.stream().filter(AclKeyPattern::reads).map(AclKeyPattern::text);
    }

    boolean allowsReadingAllKeys() {
        return allKeys
                || keys.stream()
                        .anyMatch(pattern -> pattern.reads() && pattern.text().equals("*"));
    }

    boolean allowsReading(byte[] key) {
        return allKeys || allows(key, true, false);
    }

    private boolean allows(byte[] key, boolean reads, boolean writes) {
        for (AclKeyPattern pattern : keys) {
            if (pattern.allows(key, reads, writes)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable AclDenial checkChannels(Set<String> flags, Command command) {
        boolean arePatterns = flags.contains("patterns_only");
        int count = arePatterns || flags.contains("channels_only")
                ? command.count()
                : flags.contains("channel_first") ? Math.min(1, command.count()) : 0;
        for (int i = 0; i < count; i++) {
            byte[] channel = command.bytes(i);
            if (!allowsChannel(channel, arePatterns)) {
                return new AclDenial(AclDenial.Reason.CHANNEL, Latin1Strings.of(channel), i);
            }
        }
        return null;
    }

    /**
     * Whether a channel is allowed. A subscription pattern is allowed only if it equals one of the selector's patterns.
     */
    boolean allowsChannel(byte[] channel, boolean isPattern) {
        return allChannels
                || (isPattern
                        ? channels.contains(Latin1Strings.of(channel))
                        : channels.stream().anyMatch(each -> new Glob(Latin1Strings.bytes(each)).matches(channel)));
    }

    /** Returns the key patterns in the format that Redis prints. */
    String keysText() {
        return allKeys
                ? "~*"
                : String.join(" ", keys.stream().map(AclKeyPattern::toString).toList());
    }

    /** Returns the channel patterns in the format that Redis prints. */
    String channelsText() {
        return allChannels
                ? "&*"
                : String.join(" ", channels.stream().map(each -> "&" + each).toList());
    }

    /** Returns the ACL rules that recreate this selector from an empty selector. */
    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        parts.add(keysText());
        parts.add(allChannels ? "" : "resetchannels");
        parts.add(channelsText());
        parts.add(groups.toString());
        parts.add(commands.toString());
        parts.removeIf(String::isEmpty);
        return String.join(" ", parts);
    }

    /**
     * Resolves the key flag {@code variable_flags}: {@code SET} reads its key only if it has the option {@code GET}.
     *
     * @param access the flags of the command's key
     * @param command any command
     * @return true if the command only overwrites the key
     */
    public static boolean isSetWithoutGet(Set<String> access, Command command) {
        boolean isBlind = access.contains("variable_flags") && command.name().equals("set");
        for (int i = 2; i < command.count(); i++) {
            isBlind &= !command.is(i, "get");
        }
        return isBlind;
    }
}
