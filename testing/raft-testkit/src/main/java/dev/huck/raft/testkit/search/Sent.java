package dev.huck.raft.testkit.search;

import dev.huck.raft.core.message.Message;

/** A message in flight in the model checker, identified by a number. */
record Sent(int number, Message message, Row row, int to, boolean asksForVote) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Sent sent && sent.number == number;
    }

    @Override
    public int hashCode() {
        return number;
    }
}
