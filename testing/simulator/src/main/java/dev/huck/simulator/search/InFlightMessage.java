package dev.huck.simulator.search;

import dev.huck.runtime.message.RaftMessage;

/** A message in flight in the model checker, identified by a number. */
record InFlightMessage(int number, RaftMessage message, HashedStateTokenRow row, int to, boolean asksForVote) {
    @Override
    public boolean equals(Object other) {
        return other instanceof InFlightMessage sent && sent.number == number;
    }

    @Override
    public int hashCode() {
        return number;
    }
}
