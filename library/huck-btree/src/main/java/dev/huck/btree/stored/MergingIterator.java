package dev.huck.btree.stored;

import dev.huck.btree.ReadableTree.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Iterates over a {@link MergedTree}. It scans the sections between the tree's {@link EmptyRanges}, and reports new such ranges. */
final class MergingIterator implements Iterator<Entry> {
    private final MergedTree tree;
    private final Direction direction;
    private final byte[] end;

    /** The bound after the key that was returned last. */
    private byte[] begin;

    private StoreCursor stored;
    private long changeCount;

    /** The end of the section that {@link #changes} covers; null if the next step has to look for a section. */
    private byte @Nullable [] sectionEnd;

    private Iterator<Entry> changes = Collections.emptyIterator();
    private @Nullable Entry nextChange;

    /** The entry that {@link #hasNext} has announced, with the id in its key. */
    private @Nullable Entry next;

    MergingIterator(MergedTree tree, byte[] from, byte[] to, Direction direction) {
        this.tree = tree;
        this.direction = direction;
        begin = direction == Direction.ASCENDING ? from : to;
        end = direction == Direction.ASCENDING ? to : from;
        stored = new StoreCursor(tree.view(), direction);
        changeCount = tree.changeCount();
    }

    @Override
    public boolean hasNext() {
        if (changeCount != tree.changeCount()) {
            changeCount = tree.changeCount();
            sectionEnd = null;
            next = null;
        }
        if (next == null) {
            next = find();
        }
        return next != null;
    }

    /** An entry that {@link #hasNext} has announced is returned even if the tree has changed since. */
    @Override
    public Entry next() {
        if (next == null && !hasNext()) {
            throw new NoSuchElementException();
        }
        Entry entry = Objects.requireNonNull(next);
        next = null;
        begin = direction.boundAfter(entry.key());
        return new Entry(Keys.withoutId(entry.key()), entry.value());
    }

    private @Nullable Entry find() {
        boolean hasSkipped = false;
        Entry found = null;
        byte[] at = begin;
        while (found == null && direction.precedes(at, end)) {
            if (sectionEnd == null || !direction.precedes(at, sectionEnd)) {
                at = beginSection(at);
                continue;
            }
            Entry change = firstChange(at);
            Map.Entry<byte[], byte[]> entry = firstStored(at, sectionEnd, change);
            if (entry != null) {
                found = new Entry(entry.getKey(), entry.getValue());
            } else if (change == null) {
                at = sectionEnd;
            } else if (Change.of(change.value()) == Change.REMOVED) {
                at = direction.boundAfter(change.key());
                hasSkipped = true;
            } else {
                found = new Entry(change.key(), Objects.requireNonNull(Change.newValue(change.value())));
            }
        }
        if (hasSkipped) {
            byte[] reached = found == null ? end : direction.boundBefore(found.key());
            tree.emptyRanges().add(direction.lower(begin, reached), direction.upper(begin, reached));
        }
        if (found == null) {
            sectionEnd = null;
        }
        return found;
    }

    /** Returns the bound at which the next section begins. */
    private byte[] beginSection(byte[] bound) {
        byte[] at = tree.emptyRanges().skip(bound, direction);
        if (direction.precedes(at, end)) {
            byte[] to = tree.emptyRanges().next(at, end, direction);
            sectionEnd = to;
            changes = tree.changes()
                    .iterator(direction.lower(at, to), direction.upper(at, to), direction == Direction.DESCENDING);
            nextChange = changes.hasNext() ? changes.next() : null;
        }
        return at;
    }

    private @Nullable Entry firstChange(byte[] at) {
        while (nextChange != null && direction.isBefore(nextChange.key(), at)) {
            nextChange = changes.hasNext() ? changes.next() : null;
        }
        return nextChange;
    }

    /** Returns the first stored entry of a section, if it precedes the first change. */
    private Map.@Nullable Entry<byte[], byte[]> firstStored(byte[] at, byte[] to, @Nullable Entry change) {
        if (change != null && !direction.precedes(at, direction.boundBefore(change.key()))) {
            return null;
        }
        if (!stored.view().equals(tree.view()) || stored.hasPassed(at)) {
            stored = new StoreCursor(tree.view(), direction);
        }
        Map.Entry<byte[], byte[]> entry = stored.peek(at, to);
        return entry != null && (change == null || direction.precedes(entry.getKey(), change.key())) ? entry : null;
    }
}
