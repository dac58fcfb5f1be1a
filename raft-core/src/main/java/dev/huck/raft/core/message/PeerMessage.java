package dev.huck.raft.core.message;

/**
 * A message between nodes: a Raft message, a bootstrap announcement, a join message, a member status poll, a state
 * machine digest, or a forwarded command.
 */
public sealed interface PeerMessage permits Message, Admission, Introduction, RollCall, Forwarding, Comparison {

    /** A visitor with one method for each record type, so that the compiler detects a handler that misses a type. */
    interface Handler {
        void on(Message consensus);

        void on(Admission.JoinRequest request);

        void on(Admission.Confirm question);

        void on(Admission.JoinReply reply);

        void on(Admission.Invitation invitation);

        void on(Admission.Outdated notice);

        void on(Introduction introduction);

        void on(RollCall.Question question);

        void on(RollCall.Answer answer);

        void on(Forwarding.Open request);

        void on(Forwarding.Opened reply);

        void on(Forwarding.Commands commands);

        void on(Forwarding.Answers answers);

        void on(Forwarding.Closed notice);

        void on(Forwarding.Left notice);

        void on(Forwarding.Expected notice);

        void on(Comparison comparison);
    }

    /**
     * Calls the handler's method for this record type.
     *
     * @param handler the handler to call
     */
    void handle(Handler handler);
}
