package dev.huck.engine.ratis;

import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Lets a leader start that was elected during a promotion. The joint configuration has the promoted member as a new voter
 * and as an old listener. Ratis 3.3.0 creates an appender for each, fails on the duplicate, and leaves a leader that sends
 * nothing. Every later leader fails in the same way.
 */
final class JointConfiguration {
    private JointConfiguration() {}

    /** Removes the new voters from the old listeners, in memory only. Listeners count in no majority. */
    static void removePromotedListeners(RaftConfiguration configuration) {
        Map<RaftPeerId, RaftPeer> remaining = configuration.getPreviousPeers(RaftPeerRole.LISTENER).stream()
                .filter(peer -> !configuration.getCurrentPeers().contains(peer))
                .collect(Collectors.toUnmodifiableMap(RaftPeer::getId, peer -> peer));
        if (remaining.size()
                == configuration.getPreviousPeers(RaftPeerRole.LISTENER).size()) {
            return;
        }
        RatisInternals.setField(RatisInternals.call(configuration, "getOldConf"), "listeners", remaining);
    }
}
