package dev.huck.engine.ratis;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The source of a bank with one ordinary mistake, at a random place of its write. The mistakes that throw do so for the amount 13. */
record MistakenBank(Mistake mistake, boolean hasTable, String text) {
    static final int UNLUCKY_AMOUNT = 13;

    enum Mistake {
        NULL_POINTER("if (amount == 13) { String none = null; none.length(); }"),
        BAD_JSON("if (amount == 13) throw new java.io.UncheckedIOException(new java.io.IOException(\"bad JSON\"));"),
        ASSERTION("if (amount == 13) throw new AssertionError();"),
        HUGE_ARRAY("if (amount == 13) new ArrayList<>(Integer.MAX_VALUE);"),
        CLOCK("mark = java.time.Instant.now().toString();"),
        RANDOM_ID("mark = UUID.randomUUID().toString();"),
        STATIC_COUNTER("mark = \"\" + ++counter;"),
        TRANSIENT_INDEX("payers.add(from);"),
        REST_ANNOTATION("mark = \"hash of \" + from;"),
        HASH_ORDER("mark = firstOfHashSet(from + to + amount);"),
        CHANGING_READ("");

        private final String statement;

        Mistake(String statement) {
            this.statement = statement;
        }
    }

    private static final String FRAME = """
            import com.fasterxml.jackson.annotation.JsonIgnore;
            import dev.huck.json.*;
            import dev.huck.raft.api.*;
            import java.util.*;

            public interface Bank {
                @Write String pay(String from, String to, int amount);
                @Read long balance(String account);
                @Read String report();

                record Receipt(int amount, %1$s String mark) {}

                final class State implements Bank {
                    private static long counter;
                    private final Map<String, Long> balances = %2$s;
                    private final Map<Integer, Receipt> receipts = %2$s;
                    %3$s

                    public String pay(String from, String to, int amount) {
                        String mark = "plain";
                        %4$s
                        receipts.put(receipts.size(), new Receipt(amount, mark));
                        return mark;
                    }

                    public long balance(String account) {
                        return %5$s;
                    }

                    public String report() {
                        return balances + " " + receipts.values().stream().map(each -> each.amount() + each.mark()).toList();
                    }
                }

                final class Factory implements java.util.function.Supplier<Machine> {
                    public Machine get() {
                        return Machines.of(Bank.class, new State());
                    }
                }
            }
            """;

    private static final String HASH_SET = """
            private Set<String> seen = new TreeSet<>();
            private String firstOfHashSet(String added) {
                seen = seen.isEmpty() ? new HashSet<>() : seen;
                seen.add(added);
                return seen.iterator().next();
            }""";

    static MistakenBank with(Mistake mistake, boolean hasTable, Random random) {
        List<String> statements = new ArrayList<>(List.of(
                "balances.merge(from, (long) -amount, Long::sum);", "balances.merge(to, (long) amount, Long::sum);"));
        statements.add(random.nextInt(3), mistake.statement);
        String members = switch (mistake) {
            case TRANSIENT_INDEX -> "private final transient List<String> payers = new ArrayList<>();";
            case HASH_ORDER -> HASH_SET;
            default -> "";
        };
        String balance = switch (mistake) {
            case CHANGING_READ -> "balances.computeIfAbsent(account, any -> 0L)";
            case TRANSIENT_INDEX -> "payers.indexOf(account)";
            default -> "balances.getOrDefault(account, 0L)";
        };
        return new MistakenBank(
                mistake,
                hasTable,
                FRAME.formatted(
                                mistake == Mistake.REST_ANNOTATION ? "@JsonIgnore" : "",
                                hasTable ? "Table.create()" : "new TreeMap<>()",
                                members,
                                String.join("\n", statements),
                                balance)
                        .replace("final Map<", hasTable ? "final Table<" : "final Map<"));
    }

    /** Returns what a refusal must name: the line of a call, or a field. */
    String place() {
        return switch (mistake) {
            case TRANSIENT_INDEX -> "payers";
            case HASH_ORDER -> "seen";
            default -> "Bank.java:" + (text.lines().map(String::strip).toList().indexOf(mistake.statement) + 1) + ")";
        };
    }

    /** Whether no node can run this program safely. */
    boolean mustBeRefused() {
        return switch (mistake) {
            case CLOCK, RANDOM_ID, STATIC_COUNTER, TRANSIENT_INDEX -> true;
            case HASH_ORDER -> hasTable;
            default -> false;
        };
    }
}
