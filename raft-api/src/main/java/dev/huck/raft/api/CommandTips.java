package dev.huck.raft.api;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster with {@linkplain Sharding shards} routes a command and merges its replies, modelled on Redis's command
 * tips. Declare them with {@link CommandSpec#tips}, as {@code request_policy:all_shards}, {@code response_policy:agg_sum}
 * or {@code transaction:begin}. A command that runs in several shards is atomic only within each shard.
 *
 * @param request the shards that get the command
 * @param response how their replies become one reply
 * @param transaction the command's role in a transaction
 * @param keyStep for {@link RequestPolicy#MULTI_SHARD}, the number of arguments for each key, including the key
 */
public record CommandTips(RequestPolicy request, ResponsePolicy response, TransactionRole transaction, int keyStep) {
    /** The tips of a command that declares none. */
    public static final CommandTips NONE =
            new CommandTips(RequestPolicy.DEFAULT, ResponsePolicy.DEFAULT, TransactionRole.NONE, 0);

    private static final String REQUEST = "request_policy:";
    private static final String RESPONSE = "response_policy:";
    private static final String TRANSACTION = "transaction:";

    /** The values of {@code request_policy}. On the cluster port, "all shards" are those that the node leads. */
    public enum RequestPolicy {
        /** The shard of the keys, which must be in one slot. A command without keys runs in the default group. */
        DEFAULT,
        /** Each shard gets its own keys, which fill all arguments, each with the same number of values. */
        MULTI_SHARD,
        /** All shards. A transaction can't have the command. */
        ALL_SHARDS,
        /**
         * All shards in turn, as for {@code SCAN}: the first argument is a cursor, {@code COUNT} may follow, and the reply
         * is the next cursor and an array. A shard's cursors must be multiples of the number of shards, rounded up to a
         * power of two.
         */
        CURSOR,
        /** Every copy of the shared state: all shards, even on the cluster port; in a transaction, only its shard. */
        ALL_COPIES,
        /** Without its optional arguments, the command runs in all shards, from any port, and in the default group, which replies. */
        ALL_GROUPS
    }

    /** The values of {@code response_policy}. If a shard fails, the reply is an error. */
    public enum ResponsePolicy {
        /** The elements of all arrays; for {@link RequestPolicy#MULTI_SHARD}, in the order of the keys. */
        DEFAULT,
        /** {@code OK}. */
        ALL_SUCCEEDED,
        /** The sum of the integers, or of each element of the arrays. */
        AGG_SUM,
        /** The lowest integer, or the lowest of each element of the arrays. */
        AGG_MIN,
        /** The highest integer, or the highest of each element of the arrays. */
        AGG_MAX,
        /** Any reply that is not nil; nil if there is none. */
        RANDOM
    }

    /** The values of {@code transaction}. */
    public enum TransactionRole {
        /** Any other command. */
        NONE,
        /** As {@code MULTI}. */
        BEGIN,
        /** As {@code EXEC}. */
        COMMIT,
        /** As {@code DISCARD}. */
        DISCARD,
        /** As {@code WATCH}. */
        WATCH,
        /** As {@code UNWATCH}. */
        UNWATCH
    }

    /**
     * Whether one of a command's {@linkplain CommandSpec#flags() flags} is a tip.
     *
     * @param flag any flag
     * @return true if the flag begins with the name of a tip
     */
    public static boolean isTip(String flag) {
        return flag.startsWith(REQUEST) || flag.startsWith(RESPONSE) || flag.startsWith(TRANSACTION);
    }

    /**
     * Whether the command concerns the keys of all shards, so that neither a transaction nor a script can have it.
     *
     * @return true for {@link RequestPolicy#ALL_SHARDS} and {@link RequestPolicy#CURSOR}
     */
    public boolean coversAllKeys() {
        return request == RequestPolicy.ALL_SHARDS || request == RequestPolicy.CURSOR;
    }

    /** Parses a command's tips, and refuses those that do not fit the command. */
    static CommandTips of(CommandSpec spec) {
        CommandTips tips = new CommandTips(
                parse(spec, REQUEST, RequestPolicy.values()),
                parse(spec, RESPONSE, ResponsePolicy.values()),
                parse(spec, TRANSACTION, TransactionRole.values()),
                spec.keyStep());
        String problem = tips.problem(spec);
        if (problem != null) {
            throw new IllegalArgumentException("the tips of '" + spec.name() + "' do not fit: " + problem);
        }
        return tips;
    }

    private @Nullable String problem(CommandSpec spec) {
        boolean isSplit = request == RequestPolicy.MULTI_SHARD;
        boolean isCursor = request == RequestPolicy.CURSOR;
        if (spec.name().contains("|") && (isSplit || isCursor || transaction != TransactionRole.NONE)) {
            return "declare a top-level command instead of a subcommand";
        } else if (isSplit && (spec.firstKey() != 1 || spec.lastKey() != -1 || keyStep < 1)) {
            return "declare its keys with keys(1, -1, step)";
        } else if (!isSplit
                && request != RequestPolicy.DEFAULT
                && !spec.keySpecs().isEmpty()) {
            return "a command with keys can only have request_policy:multi_shard";
        } else if (isCursor && spec.arity().least() < 1) {
            return "let its first argument be the cursor";
        }
        boolean isMerged = isSplit || request == RequestPolicy.ALL_SHARDS || request == RequestPolicy.ALL_COPIES;
        return isMerged || response == ResponsePolicy.DEFAULT
                ? null
                : "a response_policy needs the request_policy multi_shard, all_shards or all_copies";
    }

    /** Returns the declared value, or else the first value. */
    private static <E extends Enum<E>> E parse(CommandSpec spec, String name, E[] values) {
        List<String> known = Arrays.stream(values)
                .map(value -> name + value.name().toLowerCase(Locale.ROOT))
                .toList();
        List<String> declared =
                spec.flags().stream().filter(flag -> flag.startsWith(name)).toList();
        if (declared.size() > 1 || !known.containsAll(declared)) {
            throw new IllegalArgumentException(
                    "'" + spec.name() + "' has the tips " + declared + ": declare one of " + known);
        }
        return values[declared.isEmpty() ? 0 : known.indexOf(declared.get(0))];
    }
}
