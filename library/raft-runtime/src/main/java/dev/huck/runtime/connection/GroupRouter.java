package dev.huck.runtime.connection;

/** The channels of a client that uses more than one group. */
public interface GroupRouter extends ClientChannels {
    /** Sends the following commands to whichever group has the name. The caller has checked the client's permission. */
    void useGroup(String group);
}
