package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeldLeaderRepliesTest {
    @Test
    void oldestRepliesAreReleasedEarlyWhenTheByteLimitIsExceeded() {
        HeldLeaderReplies<Integer> replies = new HeldLeaderReplies<>(write -> false);
        List<Integer> released = new ArrayList<>();
        for (int write = 1; write <= 4; write++) {
            replies.hold(write, write, new byte[3 << 20], 0);
            replies.release(0, 0, held -> released.add(held.write()));
        }
        assertEquals(List.of(1, 2), released);
    }
}
