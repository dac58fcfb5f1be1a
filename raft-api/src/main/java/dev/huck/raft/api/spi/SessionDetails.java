package dev.huck.raft.api.spi;

/**
 * The state that the engine keeps for a client, as {@code CLIENT LIST} shows it.
 *
 * @param channels the number of subscribed channels
 * @param patterns the number of subscribed patterns
 * @param shardChannels the number of subscribed shard channels
 * @param isMonitor whether the client has sent {@code MONITOR}
 * @param isNoTouch whether {@code CLIENT NO-TOUCH} is on
 * @param queuedCommands the number of commands in the open transaction; -1 without one
 * @param watchedKeys the number of watched keys
 * @param transactionBytes the memory of the queued commands and watched keys
 * @param commandBytes the memory of the commands in progress
 */
public record SessionDetails(
        int channels,
        int patterns,
        int shardChannels,
        boolean isMonitor,
        boolean isNoTouch,
        int queuedCommands,
        int watchedKeys,
        long transactionBytes,
        long commandBytes) {
    /** The details of a client that has just connected. */
    public static final SessionDetails NONE = new SessionDetails(0, 0, 0, false, false, -1, 0, 0, 0);

    /**
     * Whether the client has a subscription of any type.
     *
     * @return false for a client that only monitors
     */
    public boolean isSubscriber() {
        return channels + patterns + shardChannels > 0;
    }
}
