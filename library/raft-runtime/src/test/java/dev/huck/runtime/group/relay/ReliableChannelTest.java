package dev.huck.runtime.group.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReliableChannelTest {
    private static final long TICK = 100_000_000;

    /** One end, with the frames that it has sent and that are still on their way. */
    private static final class End {
        final List<RelayFrame> inFlight = new ArrayList<>();
        final ByteArrayOutputStream sent = new ByteArrayOutputStream();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final ReliableChannel channel = new ReliableChannel(
                (sequence, acknowledged, payload) -> {
                    assertTrue(payload.remaining() <= ReliableChannel.PAYLOAD_BYTES);
                    inFlight.add(new RelayFrame(
                            1, RelayFrame.Type.REQUEST, 1, 1, sequence, acknowledged, "a:1", payload.duplicate()));
                },
                TICK,
                0);

        /** Adds a message that begins with its length. */
        void add(int length, SplittableRandom random) {
            byte[] message = new byte[length];
            random.nextBytes(message);
            ByteBuffer.wrap(message).putInt(length);
            sent.writeBytes(message);
            channel.add(ByteBuffer.wrap(message));
        }

        void receive(RelayFrame frame, long now) {
            channel.received(RelayFrame.decode(frame.encode()), now, messages -> {
                while (messages.hasRemaining()) {
                    byte[] message = new byte[messages.getInt(messages.position())];
                    messages.get(message);
                    received.writeBytes(message);
                }
            });
        }

        /** Delivers the frames in any order; some are lost, and some stay to arrive again. */
        void deliverTo(End other, SplittableRandom random, long now) {
            channel.flush(now);
            channel.tick(now);
            for (int left = inFlight.size(); left > 0; left--) {
                RelayFrame frame = inFlight.remove(random.nextInt(inFlight.size()));
                int fate = random.nextInt(10);
                if (fate >= 2) {
                    other.receive(frame, now);
                }
                if (fate == 9) {
                    inFlight.add(frame);
                }
            }
        }
    }

    @Test
    void wholeMessagesArriveOnceAndInOrderOverALossyNetwork() {
        int limit = ReliableChannel.PAYLOAD_BYTES;
        int[] longLengths = {limit - 1, limit, limit + 1, 2 * limit, 9 * limit + 5};
        for (int seed = 0; seed < longLengths.length; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            End one = new End();
            End other = new End();
            for (int round = 0; round < 400; round++) {
                if (round == 20) {
                    one.add(longLengths[seed], random);
                }
                for (int i = round < 50 ? random.nextInt(4) : 0; i > 0; i--) {
                    (random.nextBoolean() ? one : other).add(random.nextInt(4, 200), random);
                }
                one.deliverTo(other, random, round * TICK);
                other.deliverTo(one, random, round * TICK);
            }
            assertTrue(Arrays.equals(one.sent.toByteArray(), other.received.toByteArray()), "seed " + seed);
            assertTrue(Arrays.equals(other.sent.toByteArray(), one.received.toByteArray()), "seed " + seed);
        }
    }

    @Test
    void senderStopsWhenItsWindowIsFull() {
        End end = new End();
        end.add(12 * ReliableChannel.PAYLOAD_BYTES, new SplittableRandom(1));
        end.channel.flush(0);
        assertEquals(8, end.inFlight.size());
    }
}
