package dev.huck.runtime.message;

/**
 * A message between nodes: a Raft message, a bootstrap announcement, a join message, a member status poll, a state
 * machine digest, a forwarded command, or a command for the transport.
 */
public sealed interface PeerMessage
        permits RaftMessage,
                JoinMessage,
                BootstrapAnnouncement,
                MemberStatusMessage,
                ForwardingMessage,
                DigestMessage,
                TransportMessage {

    /** A visitor with one method for each record type, so that the compiler detects a handler that misses a type. */
    interface Handler {
        void on(RaftMessage consensus);

        void on(JoinMessage.JoinRequest request);

        void on(JoinMessage.ConfirmJoin question);

        void on(JoinMessage.JoinReply reply);

        void on(JoinMessage.JoinInvitation invitation);

        void on(JoinMessage.OutdatedIncarnation notice);

        void on(BootstrapAnnouncement introduction);

        void on(MemberStatusMessage.StatusRequest question);

        void on(MemberStatusMessage.StatusReply answer);

        void on(ForwardingMessage forwarding);

        void on(DigestMessage comparison);

        void on(TransportMessage.TransportRequest request);

        void on(TransportMessage.TransportReply reply);
    }

    /** Calls the handler's method for this record type. */
    void handle(Handler handler);
}
