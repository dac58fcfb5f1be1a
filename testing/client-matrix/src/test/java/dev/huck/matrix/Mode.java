package dev.huck.matrix;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.Wire;
import java.io.IOException;
import java.util.Locale;

/** How a client finds its way, and what nodes must answer for that. */
enum Mode {
    /** One address: a node that never leads, and lives on. */
    PLAIN(""),
    /** One address: the node that leads at first. */
    LEADER(""),
    CLUSTER("CLUSTER SLOTS"),
    SENTINEL("SENTINEL get-master-addr-by-name mymaster");

    /** What clients ask then; empty if nothing. */
    private final String question;

    Mode(String question) {
        this.question = question;
    }

    /** What nodes answer if they don't know this mode; empty if they do. */
    String missing(NodeProcess node) throws IOException {
        return !question.isEmpty() && node.ask((Object[]) question.split(" ")) instanceof Wire.Failure failure
                ? "nodes answer " + failure.message()
                : "";
    }

    /** As the programs of other languages call it. */
    String word() {
        return this == LEADER ? "plain" : name().toLowerCase(Locale.ROOT);
    }
}
