package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Options;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recommends {@code --standalone} in the log, once, when a client library that needs the option connects. */
final class StandaloneHint {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneHint.class);

    /**
     * The names that Valkey GLIDE, rueidis, valkey-go and StackExchange.Redis send in {@code CLIENT SETINFO}. A
     * framework may append its own name in parentheses.
     */
    private static final Pattern LIBRARIES = Pattern.compile("(Glide[\\w#]{0,16}|rueidis|valkey|SE\\.Redis)(?:\\(.*)?");

    private final AtomicBoolean isPending;

    StandaloneHint(Options options) {
        // A node that redirects is meant for Cluster or Sentinel clients, and can't be standalone.
        isPending = new AtomicBoolean(options.forward() && !options.standalone());
    }

    void onLibraryConnected(String name) {
        Matcher library = LIBRARIES.matcher(name);
        if (library.matches() && isPending.compareAndSet(true, false)) {
            LOG.warn(
                    "the client library {} has connected. Unless it is meant to run in Cluster or Sentinel mode, start"
                            + " all nodes with --standalone: otherwise it may refuse followers or multi-key commands",
                    library.group(1));
        }
    }
}
