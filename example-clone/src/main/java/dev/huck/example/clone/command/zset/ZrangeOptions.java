package dev.huck.example.clone.command.zset;

import dev.huck.example.clone.store.IndexRange;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code ZRANGE} and its variants. */
final class ZrangeOptions {
    private ZsetRange.@Nullable RangeType by;
    private @Nullable Boolean fromEnd;
    private boolean withScores;
    private long offset;
    /** The maximum number of members to return; negative for no limit. */
    private long limit = -1;

    private ZsetRange selection = (members, isFromEnd) -> new IndexRange(0, 0);

    private ZrangeOptions(ZsetRange.@Nullable RangeType by, @Nullable Boolean fromEnd) {
        this.by = by;
        this.fromEnd = fromEnd;
    }

    /**
     * Parses the arguments of a range command.
     *
     * @param key the index of the key argument
     * @param by the range type that the command name implies; null if an option selects the type
     * @param fromEnd whether the command name implies reverse order; null if the {@code REV} option decides
     */
    static ZrangeOptions of(Command zrange, int key, ZsetRange.@Nullable RangeType by, @Nullable Boolean fromEnd) {
        ZrangeOptions options = new ZrangeOptions(by, fromEnd);
        int at = key + 3;
        while (at < zrange.count()) {
            at += options.parseOption(zrange, at, key > 0);
        }
        options.select(zrange, key);
        return options;
    }

    /** Parses one option, and returns the number of arguments that the option consumed. */
    private int parseOption(Command zrange, int at, boolean stores) {
        if (!stores && zrange.is(at, "withscores")) {
            withScores = true;
        } else if (zrange.is(at, "limit") && at + 2 < zrange.count()) {
            offset = zrange.integer(at + 1);
            limit = zrange.integer(at + 2);
            return 3;
        } else if (fromEnd == null && zrange.is(at, "rev")) {
            fromEnd = true;
        } else if (by == null && zrange.is(at, "bylex")) {
            by = ZsetRange.RangeType.LEX;
        } else if (by == null && zrange.is(at, "byscore")) {
            by = ZsetRange.RangeType.SCORE;
        } else {
            throw CommandException.syntax();
        }
        return 1;
    }

    private void select(Command zrange, int key) {
        ZsetRange.RangeType kind = by == null ? ZsetRange.RangeType.RANK : by;
        if (limit != -1 && kind == ZsetRange.RangeType.RANK) {
            throw new CommandException(
                    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        }
        if (withScores && kind == ZsetRange.RangeType.LEX) {
            throw new CommandException("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        offset = kind == ZsetRange.RangeType.RANK ? 0 : offset;
        boolean isSwapped = isFromEnd() && kind != ZsetRange.RangeType.RANK;
        selection = kind.of(zrange, isSwapped ? key + 2 : key + 1, isSwapped ? key + 1 : key + 2);
    }

    private boolean isFromEnd() {
        return fromEnd != null && fromEnd;
    }

    boolean withScores() {
        return withScores;
    }

    /** Returns the ranks of the selected members, in ascending order. */
    IndexRange ranks(SortedSetValue members) {
        IndexRange all = selection.resolve(members, isFromEnd());
        long left = offset < 0 ? 0 : Math.max(0, all.count() - offset);
        long count = limit < 0 ? left : Math.min(limit, left);
        long from = isFromEnd() ? all.from() + left - count : all.from() + all.count() - left;
        return new IndexRange(from, count);
    }

    List<SortedSetValue.ScoredMember> of(SortedSetValue members) {
        List<SortedSetValue.ScoredMember> found = members.members(ranks(members));
        if (isFromEnd()) {
            Collections.reverse(found);
        }
        return found;
    }
}
