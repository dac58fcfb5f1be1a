package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.logging.EngineLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The cluster-wide settings in this node's options. They take effect only if this node creates the cluster. */
public final class LocalClusterSettings {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final Options options;
    private @Nullable Settings agreed;

    public LocalClusterSettings(Options options) {
        this.options = options;
    }

    /**
     * Logs a warning if the settings of a new configuration override this node's options; once for each change of
     * settings.
     */
    public void warnIfOverridden(Configuration configuration) {
        Settings settings = configuration.settings();
        if (!configuration.members().isEmpty() && !settings.equals(agreed)) {
            agreed = settings;
            List<String> ignored = overriddenOptions(options, settings);
            if (!ignored.isEmpty()) {
                LOG.warn(
                        "the cluster has agreed on {}: these options of this node are ignored",
                        String.join(", ", ignored));
            }
        }
    }

    /** Describes, for the operator, each option that the cluster's settings override. */
    static List<String> overriddenOptions(Options options, Settings agreed) {
        Settings own = Settings.of(options);
        List<String> found = new ArrayList<>();
        if (agreed.durability() != own.durability()) {
            found.add("durability " + agreed.durability() + ", not " + own.durability());
        }
        compareDuration(found, "heartbeat", agreed.heartbeatNanos(), own.heartbeatNanos());
        compareDuration(found, "shortest election timeout", agreed.electionMinNanos(), own.electionMinNanos());
        compareDuration(found, "longest election timeout", agreed.electionMaxNanos(), own.electionMaxNanos());
        if (!agreed.sessions().equals(own.sessions())) {
            found.add("bounds of client sessions " + agreed.sessions() + ", not " + own.sessions());
        }
        return found;
    }

    private static void compareDuration(List<String> found, String what, long agreed, long own) {
        if (agreed != own) {
            found.add(what + " " + TimeUnit.NANOSECONDS.toMillis(agreed) + " ms, not "
                    + TimeUnit.NANOSECONDS.toMillis(own) + " ms");
        }
    }
}
