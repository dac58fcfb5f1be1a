package dev.huck.runtime.cluster;

/**
 * Why the consensus core rejected a request. Unless stated otherwise, the request was never appended to the log and
 * never will be.
 */
public enum RejectionReason {
    /** This node is not the leader. */
    NOT_LEADER,
    /** Too many bytes are proposed and not yet committed and applied. */
    BUSY,
    /** A leadership transfer is in progress. */
    TRANSFERRING,
    /** Another change of membership is in progress, or the leader's first entry is not committed yet. */
    CHANGE_IN_PROGRESS,
    /** The member does not exist. */
    UNKNOWN_MEMBER,
    /** The membership change would leave the cluster without a voter. */
    LAST_VOTER,
    /** The membership change was made for a configuration other than the current one. */
    CONFIGURATION_CHANGED,
    /** Another member has that node id or address. */
    NAME_TAKEN,
    /** The new member does not support the versions in use, or the existing members do not support its versions. */
    INCOMPATIBLE,
    /** The membership change had begun, and a later change undid it. */
    SUPERSEDED,
    /** The new configuration would have no quorum without voters that are recovering or not responding. */
    UNFIT_VOTERS
}
