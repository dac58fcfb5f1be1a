package dev.huck.engine.ratis;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The source of a typed service, with one random change to its write methods.
 *
 * @param description the changed line, before and after
 */
record LedgerSource(Change change, String description, String text) {
    /** The kinds of change. */
    enum Change {
        CONSTANT,
        COMPARISON,
        DROPPED_STATEMENT,
        ADDED_STATEMENT,
        NONE,
        REFACTORING,
        /** A constant changes once version 2 is in use. */
        VERSIONED_CONSTANT;

        boolean isHarmless() {
            return this == NONE || this == REFACTORING || this == VERSIONED_CONSTANT;
        }
    }

    /** The state takes its timers and its version from functions, so that it also runs without Huck, as the test's model. */
    private static final String FRAME = """
            import dev.huck.json.*;
            import dev.huck.raft.api.*;
            import java.time.Duration;
            import java.util.*;
            import java.util.function.*;

            public interface Ledger {
                @Write void deposit(int account, int amount);
                @Write boolean hold(int account, int amount);
                @Write long pay(int account, int amount);
                @Write void expire(int account);
                @Read long steps();
                @Read String report();

                final class State implements Ledger {
                    TreeMap<Integer, Long> balances = new TreeMap<>();
                    TreeMap<Integer, Long> holds = new TreeMap<>();
                    long fees, receipts, steps;
                    final transient BiConsumer<Integer, Integer> timers;
                    final transient IntSupplier version;
                    transient long calls;

                    public State(BiConsumer<Integer, Integer> timers, IntSupplier version) {
                        this.timers = timers;
                        this.version = version;
                    }
                    %s
                    long balance(int account) { return balances.getOrDefault(account, 0L); }
                    void add(int account, long amount) { balances.merge(account, amount, Long::sum); }
                    public long steps() { return steps; }
                    public String report() { return steps + " " + balances + holds + " " + fees + " " + receipts; }
                }

                final class Factory implements Supplier<Machine> {
                    public Machine get() {
                        return Machines.of(Ledger.class, new State(
                                (account, hours) -> CallContext.schedule(
                                        Ledger.class, Duration.ofHours(hours), ledger -> ledger.expire(account)),
                                () -> CallContext.write().version()));
                    }
                }
            }
            """;

    private static final String WRITES = """
            public void deposit(int account, int amount) { steps++;
                long fee = amount > 50 ? 3 : 1;
                add(account, amount - fee);
                fees += fee;
            }
            public boolean hold(int account, int amount) { steps++;
                if (amount > 60) return false;
                if (balance(account) < amount) return false;
                add(account, -amount);
                holds.merge(account, (long) amount, Long::sum);
                timers.accept(account, 2);
                return true;
            }
            public long pay(int account, int amount) { steps++;
                if (amount >= 80) throw new CommandException("TOOMUCH");
                add(account, -amount / 2);
                receipts += 1;
                return receipts * 1000 + balance(account);
            }
            public void expire(int account) { steps++;
                add(account, holds.getOrDefault(account, 0L) * 9 / 10);
                holds.remove(account);
                fees += 5;
            }
            """;

    private static final Pattern CONSTANT = Pattern.compile("\\b[1-9]\\d*\\b");
    private static final Pattern COMPARISON = Pattern.compile("(?<= )[<>]=?(?= )");
    private static final Pattern STATEMENT = Pattern.compile("(?m)(?<=^    )(?!return|long).*;$");

    static final LedgerSource ORIGINAL = new LedgerSource(Change.NONE, "", FRAME.formatted(WRITES));

    static LedgerSource changed(Change change, RandomGenerator random) {
        UnaryOperator<String> otherNumber = number -> {
            int value = Integer.parseInt(number);
            return String.valueOf(pick(random, List.of(value + 1, 2 * value, value > 1 ? value / 2 : 7)));
        };
        return switch (change) {
            case NONE -> ORIGINAL;
            case CONSTANT -> replace(change, CONSTANT, otherNumber, random);
            case COMPARISON ->
                replace(
                        change,
                        COMPARISON,
                        old -> pick(
                                random,
                                List.of("<", "<=", ">", ">=", "==").stream()
                                        .filter(other -> !other.equals(old))
                                        .toList()),
                        random);
            case DROPPED_STATEMENT -> replace(change, STATEMENT, old -> "", random);
            case ADDED_STATEMENT ->
                replace(
                        change,
                        STATEMENT,
                        old -> old + " "
                                + pick(
                                        random,
                                        List.of(
                                                "fees++;",
                                                "receipts++;",
                                                "add(account, 1);",
                                                "holds.remove(account);")),
                        random);
            case REFACTORING ->
                random.nextBoolean()
                        ? replace(change, CONSTANT, old -> "Math.abs(-" + old + ")", random)
                        : replace(change, STATEMENT, old -> "calls++; " + old, random);
            case VERSIONED_CONSTANT ->
                replace(
                        change,
                        CONSTANT,
                        old -> "(version.getAsInt() >= 2 ? " + otherNumber.apply(old) + " : " + old + ")",
                        random);
        };
    }

    private static LedgerSource replace(
            Change change, Pattern pattern, UnaryOperator<String> replacement, RandomGenerator random) {
        MatchResult match = pick(random, pattern.matcher(WRITES).results().toList());
        String writes =
                WRITES.substring(0, match.start()) + replacement.apply(match.group()) + WRITES.substring(match.end());
        String description = "'" + lineAt(WRITES, match.start()) + "' becomes '" + lineAt(writes, match.start()) + "'";
        String since = change == Change.VERSIONED_CONSTANT ? "@Since(2) " : "";
        return new LedgerSource(change, description, FRAME.formatted(since + writes));
    }

    private static String lineAt(String text, int position) {
        return text.substring(text.lastIndexOf('\n', position - 1) + 1, text.indexOf('\n', position))
                .strip();
    }

    static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
