package dev.huck.runtime.proposal;

import dev.huck.runtime.forwarding.ForwardingClient;
import dev.huck.runtime.forwarding.ForwardingServer;
import dev.huck.runtime.message.ForwardingMessage;

/** Passes each message of a forwarding link to the end that it is meant for. */
final class LinkMessages implements ForwardingMessage.Handler {
    private final ForwardingClient forwarder;
    private final ForwardingServer forwardingServer;

    LinkMessages(ForwardingClient forwarder, ForwardingServer forwardingServer) {
        this.forwarder = forwarder;
        this.forwardingServer = forwardingServer;
    }

    @Override
    public void on(ForwardingMessage.OpenLink request) {
        forwardingServer.open(request);
    }

    @Override
    public void on(ForwardingMessage.LinkOpened reply) {
        forwarder.opened(reply);
    }

    @Override
    public void on(ForwardingMessage.CommandBatch commands) {
        forwardingServer.onCommands(commands);
    }

    @Override
    public void on(ForwardingMessage.ReplyBatch answers) {
        forwarder.answered(answers);
    }

    @Override
    public void on(ForwardingMessage.LinkClosed notice) {
        forwarder.closed(notice);
    }

    @Override
    public void on(ForwardingMessage.ClientDisconnected notice) {
        forwardingServer.onClientLeft(notice);
    }

    @Override
    public void on(ForwardingMessage.OutstandingCommands notice) {
        forwardingServer.onExpected(notice);
    }
}
