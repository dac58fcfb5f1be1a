package dev.huck.matrix;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.Locale;

/** How a client finds the node to connect to, and which discovery command the nodes must support for that. */
enum ClientConnectionMode {
    /** The client knows one address: a follower that is never killed. */
    PLAIN(""),
    /** The client knows one address: the initial leader. */
    LEADER(""),
    CLUSTER("CLUSTER SLOTS"),
    SENTINEL("SENTINEL get-master-addr-by-name mymaster");

    /** The discovery command that clients send in this mode; empty if there is none. */
    private final String discoveryCommand;

    ClientConnectionMode(String discoveryCommand) {
        this.discoveryCommand = discoveryCommand;
    }

    /** Returns the node's error message if it does not support this mode, otherwise an empty string. */
    String unsupportedReason(NodeProcess node) throws IOException {
        return !discoveryCommand.isEmpty()
                        && node.ask((Object[]) discoveryCommand.split(" ")) instanceof RespTestClient.ErrorReply failure
                ? "nodes answer " + failure.message()
                : "";
    }

    /** Returns the mode's name as the JavaScript and Python client scripts expect it. */
    String scriptArgument() {
        return this == LEADER ? "plain" : name().toLowerCase(Locale.ROOT);
    }
}
