package dev.huck.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A table of text that can be rendered as Markdown or HTML. */
public final class ReportTable {
    private final List<String> head;
    private final List<List<String>> rows = new ArrayList<>();

    /** Creates a table with these column headings and no rows. */
    public ReportTable(String... head) {
        this.head = List.of(head);
    }

    /** Adds a row. */
    public ReportTable row(String... cells) {
        rows.add(List.of(cells));
        return this;
    }

    /** Renders the table as Markdown; rows rendered later with {@link #markdown(List)} can be appended to the text. */
    public String markdown() {
        StringBuilder text = new StringBuilder(markdown(head));
        text.append("|").append("---|".repeat(head.size())).append("\n");
        rows.forEach(row -> text.append(markdown(row)));
        return text.toString();
    }

    /** Renders a single row as Markdown. */
    public static String markdown(List<String> row) {
        return "| " + String.join(" | ", row) + " |\n";
    }

    String html() {
        StringBuilder text = new StringBuilder("<table>\n").append(html("th", head));
        rows.forEach(row -> text.append(html("td", row)));
        return text.append("</table>\n").toString();
    }

    private static String html(String tag, List<String> row) {
        return row.stream()
                .map(cell -> "<" + tag + ">" + escape(cell) + "</" + tag + ">")
                .collect(Collectors.joining("", "<tr>", "</tr>\n"));
    }

    static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
