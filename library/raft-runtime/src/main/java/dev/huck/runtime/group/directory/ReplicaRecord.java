package dev.huck.runtime.group.directory;

/**
 * A replica of a group in the {@link GroupDirectory}.
 *
 * @param number never reused, so a node that gets a group again gets a new folder and a new store id
 * @param node the id of the replica's node
 * @param state how far the replica has joined or left
 * @param storeId the store id of the replica's folder; 0 while the replica is {@link State#NEW}
 */
public record ReplicaRecord(long number, String node, State state, long storeId) {
    /** The states of a replica. Snapshots store their ordinals. */
    public enum State {
        /** The node should create the replica's folder. */
        NEW,
        /** The node runs the replica, and the group's leader should add it. */
        CLAIMED,
        /** The replica votes in its group. */
        VOTER,
        /** The node does not have the folder that it has claimed. */
        LOST,
        /** The group's leader should remove the replica. Only a replica that leads can be reinstated. */
        LEAVING
    }

    ReplicaRecord with(State changed) {
        return new ReplicaRecord(number, node, changed, storeId);
    }
}
