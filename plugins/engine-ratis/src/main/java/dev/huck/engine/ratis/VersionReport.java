package dev.huck.engine.ratis;

import dev.huck.raft.api.HuckException;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer to {@link PeerRequestHandler#versions}.
 *
 * @param supported null if the node runs a build that has groups, but does not report its versions
 * @param inUse the version of the state machine's commands in the node's configuration; 0 if it has none yet
 */
record VersionReport(@Nullable SupportedVersions supported, int inUse) {
    private static final String UNREPORTED = "supported";

    static VersionReport parse(String text) {
        if (text.equals(UNREPORTED)) {
            return new VersionReport(null, 0);
        }
        int[] numbers =
                Arrays.stream(text.split(" ")).mapToInt(Integer::parseInt).toArray();
        return new VersionReport(new SupportedVersions(numbers[0], numbers[1], numbers[2], numbers[3]), numbers[4]);
    }

    String encode() {
        return supported == null
                ? UNREPORTED
                : supported.protocolMin() + " " + supported.protocolMax() + " " + supported.machineMin() + " "
                        + supported.machineMax() + " " + inUse;
    }

    /** Refuses a new member that is known not to support the given version in use, unless that version is 0. */
    void requireSupport(int version, String who) {
        if (supported != null
                && version > 0
                && (version < supported.machineMin() || version > supported.machineMax())) {
            throw new HuckException.Rejected("ERR " + who + " does not support the protocol and machine versions that"
                    + " the cluster uses (see RAFT CONFIG): " + Configuration.UNSUPPORTED_VERSION_ADVICE);
        }
    }
}
