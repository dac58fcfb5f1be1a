package dev.huck.engine.ratis;

import java.util.List;

/**
 * An everyday change of {@link ShopProgram}.
 *
 * @param row the first cell of its row in the guide's table
 * @param refusal a part of the message with which a cluster refuses the change; empty if the change is safe
 * @param edits see {@link ShopProgram#compile}
 */
record ProgramChange(String row, String refusal, List<String> edits) {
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
            refused("remove a write method", "@Retired(2)", "@Write void move(String from, String to);", ""),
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
                    "reorder constants, or the components of a write's result",
                    "restore the order number, total",
                    "long number, int total",
                    "int total, long number",
                    "++orders, pieces",
                    "pieces, ++orders"),
            refused(
                    "reorder constants, or the components of a write's result",
                    "SMALL, LARGE",
                    "SMALL, LARGE",
                    "LARGE, SMALL"),
            safe("rename a record or an enum", "Line", "Item", "Size", "Format"),
            refused("rename an exception", "@Formerly(\"SoldOut\")", "SoldOut", "Gone"),
            safe(
                    "rename an exception",
                    "SoldOut",
                    "Gone",
                    "final class Gone",
                    "@Formerly(\"SoldOut\") final class Gone"),
            refused("rename a field", "weight", "weight", "mass"),
            safe("rename a field", "weight", "mass", "double mass", "@Formerly(\"weight\") double mass"),
            safe("add a field", "double weight;", "double weight; @Since(2) String note;"),
            refused("remove a field", "weight", "double weight;", "", "weight += 0.25;", ""),
            safe(
                    "remove a field",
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
            refused("tighten or loosen a check in a method", "was accepted when it was first applied", "> 100", "> 4"),
            refused(
                    "tighten or loosen a check in a method",
                    "was refused when it was first applied",
                    "> 100",
                    "> 1000"),
            safe(
                    "tighten or loosen a check in a method",
                    "> 100",
                    "> (CallContext.write().version() >= 2 ? 4 : 100)",
                    "public Receipt order",
                    "@Since(2) public Receipt order"));

    private static ProgramChange safe(String row, String... edits) {
        return new ProgramChange(row, "", List.of(edits));
    }

    private static ProgramChange refused(String row, String refusal, String... edits) {
        return new ProgramChange(row, refusal, List.of(edits));
    }

    boolean isSafe() {
        return refusal.isEmpty();
    }

    @Override
    public String toString() {
        return row + (isSafe() ? ", safely" : ": " + refusal);
    }
}
