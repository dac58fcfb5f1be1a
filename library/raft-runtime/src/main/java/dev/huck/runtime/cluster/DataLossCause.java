package dev.huck.runtime.cluster;

/**
 * The reason why a node may have lost entries that it acknowledged before it restarted. Until the node has those
 * entries again, it is <em>recovering</em>.
 */
public enum DataLossCause {
    /** The node has lost no acknowledged entries. */
    NONE,
    /** Power was lost, or a write failed, before all entries that the node had acknowledged were synced. */
    POWER,
    /** The node's log is damaged or missing although it was synced, so the extent of the loss is unknown. */
    CORRUPTION
}
