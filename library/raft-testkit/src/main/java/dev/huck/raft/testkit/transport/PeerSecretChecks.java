package dev.huck.raft.testkit.transport;

import static dev.huck.raft.testkit.transport.SecurityFixture.options;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.raft.testkit.transport.SecurityFixture.Forbidden;
import java.io.IOException;

/** The tests of {@link dev.huck.raft.api.spi.SecurityOption#PEER_SECRET}. */
final class PeerSecretChecks {
    private static final String SECRET = "the-secret-of-this-cluster";
    private static final String OTHER_SECRET = "the-secret-of-another-cluster";

    private PeerSecretChecks() {}

    static void strangers(SecurityFixture test) throws IOException {
        FakeGateway node = test.start(options().peerSecret(SECRET));
        FakeGateway peer = test.start(options().peerSecret(SECRET));
        FakeGateway other = test.start(options().peerSecret(OTHER_SECRET));
        FakeGateway none = test.start(options());
        // This stranger offers a wrong proof and accepts any, so only the node's own check stops its frames.
        FakeGateway lenient = test.start(options().peerSecret(OTHER_SECRET).peerSecretBefore("none"));
        RecordingProxy toLenient = test.proxy(lenient.transport.address(), null);
        RecordingProxy toOther = test.proxy(other.transport.address(), null);
        test.assertOnlyPeersExchange(
                node,
                peer,
                Forbidden.frames(other, node, "a peer with another secret has delivered a frame"),
                Forbidden.frames(none, node, "a peer without a secret has delivered a frame"),
                Forbidden.frames(lenient, node, "a peer with another, optional secret has delivered a frame"),
                Forbidden.frames(node, other, "a peer with another secret has received a frame"),
                Forbidden.frames(node, none, "a peer without a secret has received a frame"),
                Forbidden.onTheWire(node, toOther, "a frame was sent to a peer with another secret"),
                Forbidden.onTheWire(node, toLenient, "a frame was sent to a peer with another, optional secret"));
        assertFalse(toOther.hasSeen(SECRET) || toLenient.hasSeen(SECRET), "the secret itself was sent");
    }

    static void rotation(SecurityFixture test) throws IOException {
        FakeGateway none = test.start(options());
        FakeGateway introducing = test.start(options().peerSecret(SECRET).peerSecretBefore("none"));
        FakeGateway old = test.start(options().peerSecret(SECRET));
        FakeGateway changing = test.start(options().peerSecret(OTHER_SECRET).peerSecretBefore(SECRET));
        FakeGateway changed = test.start(options().peerSecret(OTHER_SECRET));
        exchange(test, none, introducing, "peerSecretBefore 'none' admits a peer without a secret");
        exchange(test, introducing, old, "peerSecretBefore 'none' admits a peer with the secret");
        exchange(test, old, changing, "peerSecretBefore admits a peer with the previous secret");
        test.assertOnlyPeersExchange(
                changing,
                changed,
                Forbidden.frames(none, changing, "a peer without a secret has delivered a frame during a change"),
                Forbidden.frames(changing, none, "a peer without a secret has received a frame during a change"));
    }

    private static void exchange(SecurityFixture test, FakeGateway one, FakeGateway other, String what) {
        test.deliver(one, other, what);
        test.deliver(other, one, what);
    }
}
