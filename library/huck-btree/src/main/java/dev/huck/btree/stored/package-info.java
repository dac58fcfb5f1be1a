/**
 * Trees whose entries are in a {@link dev.huck.raft.api.spi.TableStore}.
 *
 * <p><b>Changes wait in the heap</b>, in a copy-on-write tree, until {@link dev.huck.btree.stored.StoredTrees} commits them. A read merges
 * them with a view of the store. So transactions and captures work as they do in the heap, and a store needs neither.
 *
 * <p><b>A tree is a range of keys that begin with its id.</b> Ids have no meaning: a commit stores its owner's snapshot, in which a reference
 * takes the place of each tree's entries. Clearing a tree gives it a new id, and the next commit deletes the old range.
 */
package dev.huck.btree.stored;
