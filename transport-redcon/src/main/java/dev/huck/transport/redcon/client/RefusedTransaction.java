package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;

/**
 * A transaction after a {@code MULTI} that was refused, because the machine does not support it. Clients send the whole
 * transaction without waiting for the answer to {@code MULTI}. If the rest were executed, they would report an error
 * although everything was done, and do it again when they retry. So all commands up to its end are refused. Event loop
 * only.
 */
public final class RefusedTransaction {
    public static final String NOT_DONE = "ERR not done: the MULTI before it was refused, as there are no transactions;"
            + " EXEC, DISCARD or RESET ends this";
    private static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";

    private boolean open;

    /** Whether the transaction has not ended yet. */
    boolean isOpen() {
        return open;
    }

    /** Ends it. */
    void end() {
        open = false;
    }

    /**
     * Refuses a command if it belongs to the transaction.
     *
     * @return false if it does not
     */
    boolean answer(Conversation conversation, Command command) {
        String name = command.name();
        if (!open) {
            // If the engine has a command of this name, it does not begin a refused transaction.
            open = name.equals("multi") && command.count() == 0 && !conversation.knows(command);
            return false;
        }
        boolean last = command.count() == 0 && (name.equals("exec") || name.equals("discard"));
        if (!last) {
            conversation.error(NOT_DONE);
        } else {
            open = false;
            if (name.equals("exec")) {
                conversation.error(ABORTED);
            } else {
                conversation.reply(sink -> sink.ok());
            }
        }
        return true;
    }
}
