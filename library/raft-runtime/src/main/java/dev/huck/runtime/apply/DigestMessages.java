package dev.huck.runtime.apply;

import dev.huck.runtime.comparison.ChosenStateTransfer;
import dev.huck.runtime.comparison.DivergenceDetector;
import dev.huck.runtime.comparison.StateComparer;
import dev.huck.runtime.message.DigestMessage;

/** Passes a peer's message about the state to the part that it is meant for. State machine thread only. */
record DigestMessages(DivergenceDetector detector, StateComparer comparer, ChosenStateTransfer transfer, String sender)
        implements DigestMessage.Handler {
    @Override
    public void on(DigestMessage.DigestReport report) {
        detector.onReport(report);
    }

    @Override
    public void on(DigestMessage.DigestRequest question) {
        detector.onRequest(question, sender);
    }

    @Override
    public void on(DigestMessage.DigestReply answer) {
        detector.onResponse(answer);
    }

    @Override
    public void on(DigestMessage.ChecksumRequest request) {
        comparer.onRequest(request, sender);
    }

    @Override
    public void on(DigestMessage.ChecksumReply reply) {
        comparer.onReply(reply);
    }

    @Override
    public void on(DigestMessage.ChosenStateRequest request) {
        transfer.onRequest(request);
    }

    @Override
    public void on(DigestMessage.ChosenStateChunk chunk) {
        transfer.onChunk(chunk);
    }
}
