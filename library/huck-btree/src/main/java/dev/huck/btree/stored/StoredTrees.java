package dev.huck.btree.stored;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.TreeFactory;
import dev.huck.btree.UndoLog;
import dev.huck.btree.WritableTree;
import dev.huck.raft.api.spi.TableStore;
import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The trees in one store. All their changes between two commits are one transaction, of any size: changes that outgrow their share of the
 * heap go to the store early, with {@link UndoRecords}. One thread at a time, unless stated otherwise.
 */
public final class StoredTrees implements TreeFactory, Closeable {
    /** Work that uses the store. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException;
    }

    private static final byte[] END = Keys.first(Integer.MAX_VALUE);

    private final TableStore store;
    private final LongSupplier maxChangedBytes;
    private final UndoRecords undoRecords = new UndoRecords();

    /** The trees that have changes in the heap. */
    private final Set<StoredTree> changed = new LinkedHashSet<>();

    /** The ids of the live trees that may have entries in the store. */
    private final SortedSet<Integer> ids = new TreeSet<>();

    /** The ids of all trees that may have entries in the store, live or not. */
    private final SortedSet<Integer> writtenIds = new TreeSet<>();

    private CommitRecord committed = CommitRecord.NONE;
    private StoreView view;
    private int nextId;
    private int generation;

    /** At least what the changes take; exact after {@link #changedBytes}. */
    private long changedBytes;

    private boolean hasWrittenEarly;
    private long attachedBytes;

    /** How many trees a running transaction has changed. It could not undo changes that the store has got. */
    private int treesInTransaction;

    private boolean isSavingReferences;
    private boolean hasCheckedEntries;
    private volatile Consumer<IOException> failureHandler = cause -> {};
    private volatile @Nullable TableStoreError failure;
    private volatile boolean isClosed;

    private StoredTrees(TableStore store, LongSupplier maxChangedBytes) throws IOException {
        this.store = store;
        this.maxChangedBytes = maxChangedBytes;
        view = new StoreView(store.view(), this::fail);
    }

    /**
     * Takes over a store, and returns it to its last commit. Closes the store if that fails.
     *
     * @param maxChangedBytes how much of the heap the changes may take, beside those of one transaction
     */
    public static StoredTrees open(TableStore store, LongSupplier maxChangedBytes) throws IOException {
        boolean isOpen = false;
        try {
            StoredTrees trees = new StoredTrees(store, maxChangedBytes);
            byte[] record = trees.view.get(CommitRecord.KEY);
            trees.committed = record == null ? CommitRecord.NONE : CommitRecord.decode(record);
            trees.rollback();
            isOpen = true;
            return trees;
        } catch (TableStoreError e) {
            throw e.getCause();
        } finally {
            if (!isOpen) {
                store.close();
            }
        }
    }

    /** Sets the handler of the first {@link TableStoreError}, which any thread may call. */
    public void onFailure(Consumer<IOException> handler) {
        failureHandler = handler;
    }

    private TableStoreError fail(IOException cause) {
        TableStoreError error = new TableStoreError(cause);
        if (failure == null && !isClosed) {
            failure = error;
            failureHandler.accept(cause);
        }
        return error;
    }

    @Override
    public void requireIntact() {
        TableStoreError error = failure;
        if (error != null) {
            throw error;
        }
    }

    void run(Work work) {
        try {
            work.run();
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public WritableTree create(UndoLog undoLog) {
        return new StoredTree(this, undoLog);
    }

    @Override
    public boolean isOnDisk() {
        return true;
    }

    StoreView view() {
        return view;
    }

    int newId() {
        return nextId++;
    }

    /** Returns a number that rises whenever all trees are given up. */
    int generation() {
        return generation;
    }

    boolean isSavingReferences() {
        return isSavingReferences;
    }

    void onTransaction(int trees) {
        treesInTransaction += trees;
    }

    void beforeChange(StoredTree tree, long bytes) {
        if (treesInTransaction == 0 && hasChanges(maxChangedBytes.getAsLong())) {
            run(this::writeEarly);
        }
        changed.add(tree);
        changedBytes += bytes + Keys.ID_BYTES + 1 + CopyOnWriteBTree.ENTRY_OVERHEAD_BYTES;
    }

    private boolean hasChanges(long bytes) {
        return changedBytes > bytes && changedBytes() > bytes;
    }

    /** Returns what the changes since the last commit take in the heap. */
    public long changedBytes() {
        changedBytes = 0;
        for (StoredTree tree : changed) {
            changedBytes += tree.changes().estimatedBytes();
        }
        return changedBytes;
    }

    /** Whether the changes are near their memory limit or past it. Writing them early costs more than a commit. */
    public boolean isCommitDue() {
        return hasWrittenEarly || hasChanges(maxChangedBytes.getAsLong() / 2);
    }

    private void writeEarly() throws IOException {
        BatchWriter batches = new BatchWriter(store);
        for (StoredTree tree : changed) {
            boolean needsUndo = tree.id() < committed.nextId();
            for (Iterator<ReadableTree.Entry> each = changesOf(tree); each.hasNext(); ) {
                ReadableTree.Entry change = each.next();
                if (needsUndo) {
                    byte[] before = Change.of(change.value()) == Change.ADDED ? null : view.get(change.key());
                    undoRecords.add(batches, change.key(), before);
                }
                batches.put(change.key(), Change.newValue(change.value()));
            }
        }
        batches.flush();
        hasWrittenEarly = true;
        onChangesWritten();
    }

    private void onWrite(StoredTree tree) {
        ids.add(tree.id());
        writtenIds.add(tree.id());
    }

    private Iterator<ReadableTree.Entry> changesOf(StoredTree tree) {
        onWrite(tree);
        return tree.changes().iterator(new byte[0], null, false);
    }

    private void onChangesWritten() throws IOException {
        renewView();
        forgetChanges();
    }

    private void forgetChanges() {
        changed.forEach(StoredTree::forgetChanges);
        changed.clear();
        changedBytes = 0;
    }

    private void renewView() throws IOException {
        StoreView old = view;
        view = new StoreView(store.view(), this::fail);
        old.release();
    }

    /** Lets the next commit delete a tree's entries. */
    void drop(StoredTree tree) {
        changed.remove(tree);
        ids.remove(tree.id());
    }

    void attach(StoredTree tree) throws IOException {
        if (tree.id() < 1 || tree.id() >= committed.nextId() || !ids.add(tree.id())) {
            throw new IOException("the saved state refers to the tree " + tree.id() + ", which the store lacks");
        }
        attachedBytes += tree.estimatedBytes();
    }

    /** Estimates the heap that the trees would take whose references have been read since the last rollback. */
    public long attachedBytes() {
        return attachedBytes;
    }

    BatchWriter beginLoad(StoredTree tree) {
        onWrite(tree);
        return new BatchWriter(store);
    }

    void endLoad(BatchWriter batches) {
        run(() -> {
            batches.flush();
            renewView();
        });
    }

    /** Runs work that reads the references of the last commit. */
    public void readReferences(boolean isSameProgram, Work work) throws IOException {
        hasCheckedEntries = isSameProgram;
        try {
            work.run();
        } finally {
            hasCheckedEntries = false;
        }
    }

    @Override
    public boolean hasCheckedEntries() {
        return hasCheckedEntries;
    }

    /** Runs work that captures trees, and writes their references, for the next {@link #commit}. */
    public void saveReferences(Work work) throws IOException {
        isSavingReferences = true;
        try {
            work.run();
        } finally {
            isSavingReferences = false;
        }
    }

    /** Returns what the last commit has stored; empty if there was none. */
    public byte[] committedState() {
        return committed.state();
    }

    /**
     * Makes all changes durable, atomically, outside a transaction.
     *
     * @param state what the owner needs to find its trees again
     */
    public void commit(byte[] state) throws IOException {
        requireIntact();
        try (TableStore.Batch batch = store.newBatch()) {
            for (StoredTree tree : changed) {
                for (Iterator<ReadableTree.Entry> each = changesOf(tree); each.hasNext(); ) {
                    ReadableTree.Entry change = each.next();
                    BatchWriter.putOrDelete(batch, change.key(), Change.newValue(change.value()));
                }
            }
            for (int id : writtenIds) {
                if (!ids.contains(id)) {
                    batch.deleteRange(Keys.first(id), Keys.first(id + 1));
                }
            }
            undoRecords.delete(batch);
            CommitRecord record = new CommitRecord(nextId, new TreeSet<>(ids), state);
            batch.put(CommitRecord.KEY, record.encode());
            batch.write(true);
            committed = record;
        }
        writtenIds.retainAll(ids);
        hasWrittenEarly = false;
        onChangesWritten();
    }

    /** Returns to the last commit, and gives up all trees. The next commit deletes those whose references have not been read by then. */
    public void rollback() throws IOException {
        requireIntact();
        forgetChanges();
        ids.clear();
        writtenIds.clear();
        writtenIds.addAll(committed.ids());
        generation++;
        treesInTransaction = 0;
        hasWrittenEarly = false;
        attachedBytes = 0;
        nextId = committed.nextId();
        renewView();
        undoRecords.undo(view, new BatchWriter(store));
        boolean hasNewTrees = view.hasKeyIn(Keys.first(nextId), END);
        if (hasNewTrees || !undoRecords.isEmpty()) {
            try (TableStore.Batch batch = store.newBatch()) {
                undoRecords.delete(batch);
                batch.deleteRange(Keys.first(nextId), END);
                batch.write(false);
            }
            renewView();
        }
    }

    /** Thread-safe. */
    public TableStore.Statistics statistics() {
        return store.statistics();
    }

    /** Discards the changes since the last commit, and closes the store. Reads of captures then fail. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        store.close();
    }
}
