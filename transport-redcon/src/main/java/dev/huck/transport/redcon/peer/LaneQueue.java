package dev.huck.transport.redcon.peer;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The waiting frames of one lane, which all groups share. The frames of one group keep their order. The groups take turns,
 * and each turn is followed by as many bytes of the shortest frames. So a short frame waits for about one long frame,
 * however many groups are catching up, and long frames get at least half of the link. Not thread-safe.
 */
final class LaneQueue {
    /** A group without waiting frames may add a frame of this length even to a full lane. */
    private static final int SHORT_FRAME_BYTES = 64 << 10;

    private final long limit;

    /** The default group has the limit to itself. The other groups share the limit a second time. */
    private final GroupQueue defaultGroup = new GroupQueue(0);

    /** The groups with waiting frames, in the order of their turns. */
    private final ArrayDeque<GroupQueue> turns = new ArrayDeque<>();

    private long totalBytes;

    /** The bytes that may be sent out of turn before the next turn. */
    private long credit;

    private static final class GroupQueue {
        final long id;
        final ArrayDeque<OutboundFrame> frames = new ArrayDeque<>();
        long bytes;

        GroupQueue(long id) {
            this.id = id;
        }

        int nextLength() {
            return frames.element().remaining();
        }
    }

    LaneQueue(long limit) {
        this.limit = limit;
    }

    /** Adds a frame; returns false if it does not fit. */
    boolean offer(OutboundFrame frame) {
        GroupQueue group = queueOf(frame.group());
        int length = frame.remaining();
        long used = group.id == 0 ? group.bytes : totalBytes - defaultGroup.bytes;
        boolean isExempt = used == 0 || (group.frames.isEmpty() && length <= SHORT_FRAME_BYTES);
        if (used + length > limit && !isExempt) {
            return false;
        }
        if (group.frames.isEmpty()) {
            turns.add(group);
        }
        group.frames.add(frame);
        group.bytes += length;
        totalBytes += length;
        return true;
    }

    private GroupQueue queueOf(long id) {
        if (id == 0) {
            return defaultGroup;
        }
        for (GroupQueue group : turns) {
            if (group.id == id) {
                return group;
            }
        }
        return new GroupQueue(id);
    }

    /** Returns the frame to send next; null for none. */
    @Nullable
    OutboundFrame poll() {
        if (turns.isEmpty()) {
            return null;
        }
        GroupQueue shortest = withShortestFrame();
        boolean isOutOfTurn = turns.size() > 1 && shortest.nextLength() <= credit;
        GroupQueue group = isOutOfTurn ? shortest : turns.element();
        OutboundFrame frame = group.frames.remove();
        credit = isOutOfTurn ? credit - frame.remaining() : frame.remaining();
        group.bytes -= frame.remaining();
        totalBytes -= frame.remaining();
        if (group.frames.isEmpty()) {
            turns.remove(group);
        } else if (!isOutOfTurn) {
            turns.add(turns.remove());
        }
        return frame;
    }

    private GroupQueue withShortestFrame() {
        GroupQueue shortest = turns.element();
        for (GroupQueue group : turns) {
            shortest = group.nextLength() < shortest.nextLength() ? group : shortest;
        }
        return shortest;
    }

    void clear() {
        turns.clear();
        defaultGroup.frames.clear();
        defaultGroup.bytes = 0;
        totalBytes = 0;
    }
}
