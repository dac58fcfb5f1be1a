package dev.huck.runtime.message;

import dev.huck.raft.api.admin.Role;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The messages that poll the members for their status, for display to operators, and for their clocks. They are handled
 * outside the consensus core.
 */
public sealed interface MemberStatusMessage extends PeerMessage {

    /**
     * Asks the node at an address for its role and, optionally, its statistics.
     *
     * @param call a request number, repeated in the reply
     * @param detailed whether the reply is to include statistics
     */
    record StatusRequest(long call, boolean detailed) implements MemberStatusMessage {
        /** Creates a request that asks only for the node's role. */
        public StatusRequest(long call) {
            this(call, false);
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The status of the node that was polled.
     *
     * @param call the same value in request and reply
     * @param statistics the node's statistics, by name; empty if it was only asked for its role
     */
    record StatusReply(long call, long storeId, Role role, Map<String, Long> statistics)
            implements MemberStatusMessage {
        public StatusReply {
            statistics = Collections.unmodifiableMap(new TreeMap<>(statistics));
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
