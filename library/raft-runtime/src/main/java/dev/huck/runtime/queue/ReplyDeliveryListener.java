package dev.huck.runtime.queue;

/** Is notified when the reply to a command has been sent to the client. */
public interface ReplyDeliveryListener {
    /** Called on the state machine thread once the reply has left the process. */
    void delivered();
}
