package dev.huck.engine.ratis;

import java.util.List;

/**
 * An everyday change of {@link ShopProgram}.
 *
 * @param row the first cell of its row in the guide's table
 * @param reason a part of the message of {@code TestCluster.upgrade}, and of a node that refuses the change; empty if it is safe
 * @param edits see {@link ShopProgram#compile}
 */
record ProgramChange(String row, Effect effect, String reason, List<String> edits) {
    static final String REMOVED_FIELD = "remove a field";
    static final String NEW_VALUE_FOR_OLD_CLIENT = "return a new constant or subclass to an old client";

    private static final String RETURNING_CHECK = "change a check that returns `false` or `Optional.empty()`";
    private static final String IN_VERSION_2 = "CallContext.write().version() >= 2";
    private static final String ORDER = "public Receipt order";
    private static final String SINCE_2 = "@Since(2) ";
    private static final String CARD = "record Card() implements Payment {} ";
    private static final String MOVE = "@Write void move(String from, String to);";
    /** Adds a method with other parameters, components and result, and retires the old method. */
    private static final String[] REPLACED = {
        "@Write boolean hold",
        "record Place(long seat) {} @Since(2) @Write default long holdPlace(Place place) { return place.seat(); }"
                + " @Retired(2) @Write boolean hold"
    };

    private static final String IGNORE_WEIGHT = "@com.fasterxml.jackson.annotation.JsonIgnoreProperties(\"weight\") ";

    static final List<ProgramChange> ALL = List.of(
            refused("rename a write method", "@Formerly(\"order\")", " order(", " placeOrder("),
            safe(
                    "rename a write method",
                    " order(",
                    " placeOrder(",
                    "@Write Receipt",
                    "@Formerly(\"order\") @Write Receipt"),
            refused(
                    "add a write method",
                    "@Since(2)",
                    "@Read int count();",
                    "@Read int count(); @Write default void x() {}"),
            safe("add a write method", "@Read int count();", "@Read int count(); @Since(2) @Write default void x() {}"),
            refused("remove a write method", "@Retired(2)", MOVE, ""),
            safe("remove a write method", "@Write boolean hold", "@Retired(2) @Write boolean hold"),
            safe("remove, retype or reorder parameters", REPLACED),
            safe("remove a component or a constant", REPLACED),
            safe("retype a component", REPLACED),
            safe("retype a write's result", REPLACED),
            safe(
                    "retype a field",
                    "double weight;",
                    "double weight; @Since(2) long grams;",
                    "weight += 0.25;",
                    "if (" + IN_VERSION_2 + ") grams += 250; else weight += 0.25;"),
            safe(
                    "tighten a check in a record's constructor",
                    "lines.add(line);",
                    "if (" + IN_VERSION_2 + " && line.qty() > 4) throw new SoldOut(); lines.add(line);",
                    ORDER,
                    SINCE_2 + ORDER),
            safe("add, rename, retype or remove a read method", "int count()", "long size()"),
            safe(
                    "reorder methods or fields",
                    "@Read int count();",
                    "",
                    "@Write Receipt",
                    "@Read int count(); @Write Receipt",
                    "long orders; int pieces;",
                    "int pieces; long orders;"),
            safe(
                    "rename a parameter",
                    "String from, String to)",
                    "String source, String to)",
                    "add(from",
                    "add(source"),
            refused(
                    "add a parameter",
                    "make it an Optional",
                    "String from, String to)",
                    "String from, String to, int n)"),
            safe(
                    "add a parameter",
                    "String from, String to)",
                    "String from, String to, @Since(2) Optional<String> note)"),
            refused(
                    "remove, retype or reorder parameters",
                    "lost a parameter",
                    "from, String to)",
                    "from)",
                    "+ to)",
                    "+ 1)"),
            refused("remove, retype or reorder parameters", "UUID in place of String", "String to)", "UUID to)"),
            refused(
                    "remove, retype or reorder parameters",
                    "another order",
                    "String from, String to",
                    "String to, String from"),
            refused(
                    "retype a write's result",
                    "result of move",
                    "void move",
                    "int move",
                    "+ to); }",
                    "+ to); return 1; }"),
            refused("rename a component or a constant", "@Formerly(\"qty\")", "qty", "quantity"),
            safe(
                    "rename a component or a constant",
                    "qty",
                    "quantity",
                    "int quantity",
                    "@Formerly(\"qty\") int quantity"),
            safe("rename a component or a constant", "int total", "@Formerly(\"total\") int sum"),
            refused("rename a component or a constant", "@Formerly(\"LARGE\")", "LARGE", "BIG"),
            safe("rename a component or a constant", "LARGE", "@Formerly(\"LARGE\") BIG"),
            refused("add a component or a constant", "Line.note", "Size size)", "Size size, String note)"),
            safe("add a component or a constant", "Size size)", "Size size, @Since(2) String note)"),
            refused("add a component or a constant", "Size.HUGE", "LARGE }", "LARGE, HUGE }"),
            safe("add a component or a constant", "SMALL, LARGE", "SMALL, @Since(2) MEDIUM, LARGE"),
            refused("remove a component or a constant", "Line.sku is missing", "String sku, ", "", "line.sku()", "1"),
            refused("remove a component or a constant", "Size.LARGE is missing", ", LARGE", ""),
            refused("retype a component", "long in place of int", "int qty", "long qty"),
            safe("reorder the components of a parameter", "String sku, int qty", "int qty, String sku"),
            refused(
                    "reorder the components of a write's result",
                    "restore the order number, total",
                    "long number, int total",
                    "int total, long number",
                    "++orders, pieces",
                    "pieces, ++orders"),
            refused("reorder constants", "SMALL, LARGE", "SMALL, LARGE", "LARGE, SMALL"),
            safe("rename a record or an enum", "Line", "Item", "Size", "Format"),
            refused("rename a subclass of a sealed type", "@Formerly(\"Cash\")", "Cash", "Coins"),
            safe("rename a subclass of a sealed type", "record Cash", "@Formerly(\"Cash\") record Coins"),
            refused("add a subclass of a sealed type", "Payment.Card", "record Cash", CARD + "record Cash"),
            safe("add a subclass of a sealed type", "record Cash", SINCE_2 + CARD + "record Cash"),
            refused("rename an exception", "@Formerly(\"SoldOut\")", "SoldOut", "Gone"),
            safe(
                    "rename an exception",
                    "SoldOut",
                    "Gone",
                    "final class Gone",
                    "@Formerly(\"SoldOut\") final class Gone"),
            refused("rename a field", "weight", "weight", "mass"),
            safe("rename a field", "weight", "mass", "double mass", "@Formerly(\"weight\") double mass"),
            irreversible("add a field", "note", "double weight;", "double weight; String note;"),
            safe("add a field", "double weight;", "double weight; @Since(2) String note;"),
            irreversible(
                    "add a field with an initial value", "limit", "double weight;", "double weight; long limit = 500;"),
            safe("add a field with an initial value", "double weight;", "double weight; @Since(2) long limit = 500;"),
            irreversible(
                    "add a field that an existing write fills",
                    "sales",
                    "double weight;",
                    "double weight; long sales;",
                    "weight +=",
                    "sales++; weight +="),
            safe(
                    "add a field that an existing write fills",
                    "double weight;",
                    "double weight; @Since(2) long sales;",
                    "weight +=",
                    "if (CallContext.write().version() >= 2) sales++; weight +="),
            refused(REMOVED_FIELD, "weight", "double weight;", "", "weight += 0.25;", ""),
            safe(
                    REMOVED_FIELD,
                    "double weight;",
                    "",
                    "weight += 0.25;",
                    "",
                    "final class State",
                    IGNORE_WEIGHT + "final class State"),
            safe("widen an integer field", "int pieces", "long pieces", "++orders, pieces", "++orders, (int) pieces"),
            refused("retype a field", "weight", "double weight", "int weight"),
            refused(
                    "tighten a check in a record's constructor",
                    "at most 4",
                    "Size size) {}",
                    "Size size) { public Line { if (qty > 4) throw new IllegalArgumentException(\"at most 4\"); } }"),
            different(
                    "make a record's constructor change a value",
                    "'history",
                    "Size size) {}",
                    "Size size) { public Line { sku = sku.toUpperCase(Locale.ROOT); } }"),
            safe(
                    "make a record's constructor change a value",
                    "lines.add(line);",
                    "lines.add(" + IN_VERSION_2
                            + " ? new Line(line.sku().toUpperCase(Locale.ROOT), line.qty(), line.size()) : line);",
                    ORDER,
                    SINCE_2 + ORDER),
            different("change a constant or a calculation", "'weight'", "0.25", "0.5"),
            different("change a constant or a calculation", "with the new one", "pieces += line", "pieces += 2 * line"),
            different("change a constant or a calculation", "'history", "from + \">\" + to", "to + \"<\" + from"),
            safe("change a constant or a calculation", "0.25", IN_VERSION_2 + " ? 0.5 : 0.25", ORDER, SINCE_2 + ORDER),
            different("change a check that throws", "the error 'SOLDOUT' with the new one", "> 100", "> 4"),
            different("change a check that throws", "the error 'SOLDOUT' with the old program", "> 100", "> 1000"),
            safe("change a check that throws", "> 100", "> (" + IN_VERSION_2 + " ? 4 : 100)", ORDER, SINCE_2 + ORDER),
            different(RETURNING_CHECK, "'hold 150'", "< 200", "< 120"),
            different(RETURNING_CHECK, "'book 250'", "< 300", "< 220"),
            safe(RETURNING_CHECK, "< 200", "< (" + IN_VERSION_2 + " ? 120 : 200)", ORDER, SINCE_2 + ORDER),
            safe(RETURNING_CHECK, "< 300", "< (" + IN_VERSION_2 + " ? 220 : 300)", ORDER, SINCE_2 + ORDER),
            different(
                    "let an existing write depend on a new field",
                    "the error 'SOLDOUT' with the new one",
                    "double weight;",
                    "double weight; @Since(2) int limit = 4;",
                    "> 100",
                    "> limit"),
            safe(
                    "let an existing write depend on a new field",
                    "double weight;",
                    "double weight; @Since(2) int limit = 4;",
                    "> 100",
                    "> (" + IN_VERSION_2 + " ? limit : 100)"),
            safe(NEW_VALUE_FOR_OLD_CLIENT, "SMALL, LARGE", "SMALL, LARGE, @Since(2) HUGE"));

    /** What nodes do about a change, in the words of the guide's table. */
    enum Effect {
        SAFE("safe"),
        REFUSED("refused"),
        DIFFERENT("differs"),
        IRREVERSIBLE("no way back");

        final String word;

        Effect(String word) {
            this.word = word;
        }
    }

    private static ProgramChange safe(String row, String... edits) {
        return new ProgramChange(row, Effect.SAFE, "", List.of(edits));
    }

    private static ProgramChange refused(String row, String reason, String... edits) {
        return new ProgramChange(row, Effect.REFUSED, reason, List.of(edits));
    }

    private static ProgramChange different(String row, String reason, String... edits) {
        return new ProgramChange(row, Effect.DIFFERENT, reason, List.of(edits));
    }

    private static ProgramChange irreversible(String row, String reason, String... edits) {
        return new ProgramChange(row, Effect.IRREVERSIBLE, reason, List.of(edits));
    }

    boolean isSafe() {
        return effect == Effect.SAFE;
    }

    @Override
    public String toString() {
        return row + (isSafe() ? ", safely" : ": " + reason);
    }
}
