package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;

/**
 * Rejects the commands that follow a {@code MULTI} which was refused because the state machine has no transactions.
 * Clients send a whole transaction without waiting for the reply to {@code MULTI}. If the remaining commands were
 * executed, the client would report an error although they took effect, and would execute them again when it retries.
 * So all commands up to the end of the transaction are rejected. Used only on the event loop.
 */
public final class RefusedTransaction {
    public static final String NOT_DONE = "ERR not done: the MULTI before it was refused, as there are no transactions;"
            + " EXEC, DISCARD or RESET ends this";
    private static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";

    private boolean open;

    /** Whether a refused transaction has begun and not yet ended. */
    boolean isOpen() {
        return open;
    }

    void end() {
        open = false;
    }

    /**
     * Rejects a command if it belongs to a refused transaction.
     *
     * @return false if the command does not belong to a refused transaction
     */
    boolean answer(RespDispatcher dispatcher, Command command) {
        String name = command.name();
        if (!open) {
            // If the engine supports MULTI, no refused transaction begins.
            open = name.equals("multi") && command.count() == 0 && !dispatcher.knows(command);
            return false;
        }
        boolean last = command.count() == 0 && (name.equals("exec") || name.equals("discard"));
        if (!last) {
            dispatcher.error(NOT_DONE);
        } else {
            open = false;
            if (name.equals("exec")) {
                dispatcher.error(ABORTED);
            } else {
                dispatcher.reply(sink -> sink.ok());
            }
        }
        return true;
    }
}
