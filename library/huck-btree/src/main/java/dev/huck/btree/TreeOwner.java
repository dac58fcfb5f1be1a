package dev.huck.btree;

/**
 * The capability of a state machine whose large data is all in trees, so that its node can keep that data on disk. Its snapshots must heed
 * {@link CapturedTree#isReference}.
 */
public interface TreeOwner {
    /** Clears the trees, and continues with new ones that have their initial entries. Called before any restore or command. */
    void useTrees(TreeFactory trees);

    /** Returns a hash of all that decides whether this program accepts the entries of a snapshot; 0 if that is unknown. */
    long programFingerprint();

    /** Releases the captures that are kept for later use. */
    void releaseCaptures();
}
