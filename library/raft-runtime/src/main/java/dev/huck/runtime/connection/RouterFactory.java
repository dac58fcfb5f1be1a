package dev.huck.runtime.connection;

/** Implemented by the {@link GroupContext} of the default group, whose clients may use the node's other groups. */
public interface RouterFactory {
    /**
     * Returns the channels of a client that needs more than the default group.
     *
     * @param group the group that the client has selected without a command
     */
    ClientChannels openRouter(ClientSession session, String group);
}
