/**
 * A copy-on-write B+ tree: a sorted map of byte strings that can be captured for a snapshot in constant time.
 *
 * <p>Eight bytes of each key are stored side by side ({@code BTreeNodeKeys}); otherwise comparisons take a sixth of a
 * leader's processor time. The keys of a node store their common prefix once. They change in place unless a capture
 * shares them, because a copy for each change would fill the old generation.
 *
 * <p>Short keys and values share one array per node ({@code PackedByteStrings}). A full garbage collection with a
 * million keys thus takes 70 to 110 ms instead of 200 to 600, while {@code SET} is 6 to 9 % slower at pipeline 16.
 * Values stay on the heap, because an off-heap value is lost if it is freed too early.
 *
 * <p>Sixteen buffered writes descend the tree together, and any read flushes them. That makes {@code SET} 20 % faster
 * at pipeline 16, and 40 % faster at 64. Branches count their entries ({@code BTreeSubtreeCounts}), so ranks and random
 * elements take a few steps.
 *
 * <p>A snapshot's sorted entries become nodes without a search ({@code BTreeBulkLoader}). The loaded leaves have the
 * mixed sizes that random inserts leave, because the log's replay would split all full leaves. One thread loads a
 * snapshot, because a restart spends most of its time on that replay and on garbage collection.
 */
package dev.huck.btree;
