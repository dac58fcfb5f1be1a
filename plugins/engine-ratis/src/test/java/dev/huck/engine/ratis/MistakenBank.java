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
        CHANGING_READ(""),
        REST_FORMAT("last = last.plusSeconds(1); mark = last.toString();"),
        COLLECTION_SUBCLASS("mark = \"\" + ++payers.volume;"),
        SHADOWED_FIELD("mark = \"\" + tally.next();"),
        FORGOTTEN_FIELD("mark = \"\" + ++issued;"),
        NESTED_INDEX("index.payers.add(from);");

        private final String statement;

        Mistake(String statement) {
            this.statement = statement;
        }
    }

    private static final String FRAME = """
            import com.fasterxml.jackson.annotation.*;
            import dev.huck.json.*;
            import dev.huck.raft.api.*;
            import java.util.*;

            public interface Bank {
                @Write String pay(String from, String to, int amount);
                @Read long balance(String account);
                @Read String report();

                record Receipt(int amount, %1$s String mark) {}

                final class State implements Bank%6$s {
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

    private static final String SHADOWED = """
            static class Base { private long total; long next() { return ++total; } }
            static final class Tally extends Base { private long total; }
            private final Tally tally = new Tally();""";

    private static final String FORGETFUL_SNAPSHOT = """
            private long issued;
            public Snapshot snapshot() {
                long size = balances.size() + receipts.size();
                return out -> out.writeLong(size);
            }
            public void restore(java.io.DataInput in) throws java.io.IOException {
                in.readLong();
            }""";

    static MistakenBank with(Mistake mistake, boolean hasTable, Random random) {
        List<String> statements = new ArrayList<>(List.of(
                "balances.merge(from, (long) -amount, Long::sum);", "balances.merge(to, (long) amount, Long::sum);"));
        statements.add(random.nextInt(3), mistake.statement);
        String members = switch (mistake) {
            case TRANSIENT_INDEX -> "private final transient List<String> payers = new ArrayList<>();";
            case HASH_ORDER -> HASH_SET;
            case REST_FORMAT ->
                "@JsonFormat(pattern = \"HH:mm\") private java.time.LocalTime last = java.time.LocalTime.NOON;";
            case COLLECTION_SUBCLASS -> """
                    static final class Payers extends ArrayList<String> { long volume; }
                    private final Payers payers = new Payers();""";
            case SHADOWED_FIELD -> SHADOWED;
            case FORGOTTEN_FIELD -> FORGETFUL_SNAPSHOT;
            case NESTED_INDEX -> """
                    static final class PayerIndex { final List<String> payers = new ArrayList<>(); }
                    private final transient PayerIndex index = new PayerIndex();""";
            default -> "";
        };
        String balance = switch (mistake) {
            case CHANGING_READ -> "balances.computeIfAbsent(account, any -> 0L)";
            case TRANSIENT_INDEX -> "payers.indexOf(account)";
            case NESTED_INDEX -> "index.payers.indexOf(account)";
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
                                balance,
                                mistake == Mistake.FORGOTTEN_FIELD ? ", Snapshottable" : "")
                        .replace("final Map<", hasTable ? "final Table<" : "final Map<"));
    }

    /** Returns what a refusal must name: the line of a call, a field, or a read. */
    String place() {
        return switch (mistake) {
            case TRANSIENT_INDEX -> "payers";
            case COLLECTION_SUBCLASS -> hasTable ? "payers" : "Payers.volume";
            case SHADOWED_FIELD -> hasTable ? "tally" : "total";
            case FORGOTTEN_FIELD -> hasTable ? "no Snapshottable" : "changes the field issued";
            case NESTED_INDEX -> "the read 'balance a";
            case HASH_ORDER -> "seen";
            default -> "Bank.java:" + (text.lines().map(String::strip).toList().indexOf(mistake.statement) + 1) + ")";
        };
    }

    /** Whether no node can run this program safely. */
    boolean mustBeRefused() {
        return switch (mistake) {
            case CLOCK, RANDOM_ID, STATIC_COUNTER, TRANSIENT_INDEX -> true;
            case COLLECTION_SUBCLASS, SHADOWED_FIELD, FORGOTTEN_FIELD -> true;
            case HASH_ORDER -> hasTable;
            default -> false;
        };
    }
}
