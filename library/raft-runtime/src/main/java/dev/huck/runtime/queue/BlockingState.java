package dev.huck.runtime.queue;

import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.request.ClientRequest;
import org.jspecify.annotations.Nullable;

/** Where a blocking command waits, and whether its reply can still reach the client. State machine thread only. */
public final class BlockingState {
    private enum Phase {
        NEVER_BLOCKED,
        BLOCKED_HERE,
        BLOCKED_AT_LEADER,
        RESUBMITTED
    }

    private Phase phase = Phase.NEVER_BLOCKED;
    private @Nullable CommandPosition position;
    private long rank = ClientRequest.NO_RANK;
    private long sentAt;
    private boolean isReleased;
    private boolean isOrphan;
    private boolean isLeaderNotified;
    private @Nullable ReplyDeliveryListener deliveryListener;
    private boolean awaitsClaim;

    /** Pushes back what the command has taken; null unless its reply has been held back for a claim. */
    private @Nullable Runnable pushBack;

    long rank() {
        return rank;
    }

    /** Sets the priority among blocking commands. Also called by the connection's thread, before the command is queued. */
    public void setRank(long priority) {
        rank = priority;
    }

    @Nullable
    CommandPosition position() {
        return position;
    }

    boolean hasBlocked() {
        return phase != Phase.NEVER_BLOCKED;
    }

    boolean isBlockedAtLeader() {
        return phase == Phase.BLOCKED_AT_LEADER;
    }

    boolean isReleased() {
        return isReleased;
    }

    public void blockHere(CommandPosition at) {
        phase = Phase.BLOCKED_HERE;
        position = at;
    }

    /** Records that the forwarded command has blocked; {@code at} is null if the leader did not send the position. */
    public void blockAtLeader(@Nullable CommandPosition at) {
        phase = Phase.BLOCKED_AT_LEADER;
        position = at == null ? position : at;
    }

    /** Records that a leader change has cancelled the command without effect. */
    public void release() {
        isReleased = true;
    }

    /** Prepares a released command for the next leader, with the rank that keeps its place among blocked commands. */
    public void resubmit() {
        phase = hasBlocked() ? Phase.RESUBMITTED : phase;
        rank = position == null ? rank : rankOf(position);
        position = null;
        isReleased = false;
    }

    /** Records the time from which the command's timeout runs. */
    public void setFirstSentAt(long now) {
        sentAt = now;
    }

    /** Returns how long the command has waited since it was first sent, or since the last call. */
    public long takeWaitedNanos(long now) {
        long waited = now - sentAt;
        sentAt = now;
        return waited;
    }

    public static long rankOf(CommandPosition blocked) {
        return blocked.packed() == 0 ? ClientRequest.LAST_RANK : blocked.packed();
    }

    /** Records that the reply will not reach the client; returns false if that was known. */
    public boolean markOrphaned() {
        boolean isNew = !isOrphan;
        isOrphan = true;
        awaitsClaim = false;
        if (isNew && pushBack != null) {
            pushBack.run();
        }
        return isNew;
    }

    /** Holds the reply back until {@link #grantClaim}, and sets the task that runs if the command is orphaned. */
    public void awaitClaim(Runnable ifOrphaned) {
        awaitsClaim = true;
        pushBack = ifOrphaned;
    }

    public void grantClaim() {
        awaitsClaim = false;
    }

    boolean awaitsClaim() {
        return awaitsClaim;
    }

    /** Records that the leader is being notified of the client's disconnect; returns false if it was notified before. */
    public boolean markLeaderNotified() {
        boolean isNew = !isLeaderNotified;
        isLeaderNotified = true;
        return isNew;
    }

    public void setDeliveryListener(@Nullable ReplyDeliveryListener listener) {
        deliveryListener = listener;
    }

    /** Returns the listener to notify when the reply has been sent; null if there is none, or the command is orphaned. */
    public @Nullable ReplyDeliveryListener deliveryListener() {
        return isOrphan ? null : deliveryListener;
    }
}
