package dev.huck.example.clone.command.list;

import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.ListValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Searches a list for an element, with the options of {@code LPOS}. */
final class ListSearch {
    private static final int FIRST_STEP = 1_000;

    private final byte[] element;
    /**
     * The {@code RANK} option: the number of the first match to return, counted from 1. A negative rank searches from
     * the tail.
     */
    private long rank = 1;
    /** The {@code COUNT} option: the number of matches to return, 0 for all, or negative if the option is absent. */
    private long count = -1;
    /** The {@code MAXLEN} option: the maximum number of elements to compare; 0 for no limit. */
    private long maxLength;

    private ListSearch(byte[] element) {
        this.element = element;
    }

    static ListSearch first(byte[] element) {
        return new ListSearch(element);
    }

    static ListSearch of(Command lpos) {
        ListSearch search = new ListSearch(lpos.bytes(1));
        for (int at = 2; at < lpos.count(); at += 2) {
            if (at + 1 == lpos.count()) {
                throw CommandException.syntax();
            }
            if (lpos.is(at, "rank")) {
                search.rank = rank(lpos, at + 1);
            } else if (lpos.is(at, "count")) {
                search.count = nonNegative(lpos, at + 1, "COUNT");
            } else if (lpos.is(at, "maxlen")) {
                search.maxLength = nonNegative(lpos, at + 1, "MAXLEN");
            } else {
                throw CommandException.syntax();
            }
        }
        return search;
    }

    private static long rank(Command lpos, int at) {
        long rank = lpos.integer(at);
        if (rank == 0) {
            throw new CommandException(
                    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ..."
                            + " or use negative to start from the end of the list");
        }
        if (rank == Long.MIN_VALUE) {
            throw new CommandException(
                    "ERR value is out of range, value must between " + -Long.MAX_VALUE + " and " + Long.MAX_VALUE);
        }
        return rank;
    }

    private static long nonNegative(Command lpos, int at, String option) {
        long number;
        try {
            number = lpos.integer(at);
        } catch (CommandException e) {
            number = -1;
        }
        if (number < 0) {
            throw new CommandException("ERR " + option + " can't be negative");
        }
        return number;
    }

    boolean hasCountOption() {
        return count >= 0;
    }

    /** Returns the indexes of the matching elements, in search order. */
    List<Long> findIn(ListValue list) {
        long size = maxLength == 0 ? list.size() : Math.min(maxLength, list.size());
        long wanted = count < 0 ? 1 : count == 0 ? Long.MAX_VALUE : count;
        long skipped = Math.abs(rank) - 1;
        List<Long> found = new ArrayList<>();
        long seen = 0;
        // The search windows grow exponentially, so that seeking to the start of a window never dominates the time.
        for (long step = FIRST_STEP; seen < size && found.size() - skipped < wanted; step += seen) {
            long length = Math.min(step, size - seen);
            List<Long> more = findIn(list, rank > 0 ? seen : list.size() - seen - length, length);
            found.addAll(more);
            seen += length;
        }
        long from = Math.min(skipped, found.size());
        return found.subList((int) from, (int) Math.min(found.size(), from + Math.min(wanted, found.size())));
    }

    private List<Long> findIn(ListValue list, long from, long length) {
        List<Long> found = new ArrayList<>();
        long[] at = {from};
        list.visit(new IndexRange(from, length), other -> {
            if (Arrays.equals(other, element)) {
                found.add(at[0]);
            }
            at[0]++;
        });
        if (rank < 0) {
            Collections.reverse(found);
        }
        return found;
    }
}
