package dev.huck.simulator.search;

/**
 * The bounds of a model-checking search. All events within these bounds are tried in every order.
 *
 * @param nodes number of cores, at most 5
 * @param voters how many nodes, starting with the first, are initially voters; the other nodes know no cluster
 * @param terms the last term in which nodes may campaign; all start in term 0 with empty logs
 * @param entries number of proposed commands
 * @param crashes number of restarts from durable data
 * @param messages number of messages in flight at a time, including those that wait for a write
 * @param losses whether messages may be lost (a message that is never delivered still counts as in flight)
 * @param repeats number of messages delivered twice
 * @param asynchronous whether writes take time, so that other events may happen before they complete
 * @param changes number of membership changes: removals, and additions of nodes that are not voters
 * @param transfers number of leadership transfers requested by an operator
 * @param reads number of linearizable reads
 * @param lagging whether the last node initially lags so far behind that it needs a snapshot
 * @param depth maximum number of consecutive events; 0 for no limit
 * @param states maximum number of states before the search is abandoned; 0 for no limit
 */
public record ModelCheckBounds(
        int nodes,
        int voters,
        int terms,
        int entries,
        int crashes,
        int messages,
        boolean losses,
        int repeats,
        boolean asynchronous,
        int changes,
        int transfers,
        int reads,
        boolean lagging,
        int depth,
        int states) {

    /** Validates the ranges of the bounds. */
    public ModelCheckBounds {
        if (nodes < 1 || nodes > 5 || voters < 1 || voters > nodes) {
            throw new IllegalArgumentException("1 to 5 nodes, and at least one of them a voter");
        }
        if (terms < 1 || terms > 6 || entries < 0 || entries > 3 || messages < 1 || messages > 12) {
            throw new IllegalArgumentException("1 to 6 terms, up to 3 entries, 1 to 12 messages");
        }
        if (Math.max(Math.max(crashes, repeats), Math.max(changes, Math.max(transfers, reads))) > 3) {
            throw new IllegalArgumentException("at most 3 each of crashes, repeats, changes, transfers and reads");
        }
    }
}
