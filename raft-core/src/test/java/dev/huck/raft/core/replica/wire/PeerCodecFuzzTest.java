package dev.huck.raft.core.replica.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that for any input the codec returns an envelope or throws a {@link MalformedFrameException}, and nothing else. Part of
 * {@code bin/huck-fuzz}.
 */
@Tag("fuzz")
class PeerCodecFuzzTest {
    private static final int ROUNDS = 50_000;
    private static final long NANOS = Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
    private static final long SEED = Long.getLong("huck.seed", 1);

    private final List<byte[]> frames = SamplePeerMessages.messages().stream()
            .map(message -> PeerCodec.encode(SamplePeerMessages.envelope(message)))
            .toList();

    @Test
    void mutatedFrameWithItsOldChecksumIsAlwaysRejected() {
        SplittableRandom random = new SplittableRandom(SEED);
        long end = System.nanoTime() + NANOS;
        for (int i = 0; i < ROUNDS || System.nanoTime() - end < 0; i++) {
            byte[] whole = frames.get(random.nextInt(frames.size()));
            byte[] mutated = mutated(whole, random);
            assertEquals(
                    Arrays.equals(whole, mutated),
                    isRead(mutated),
                    () -> HexFormat.of().formatHex(mutated));
        }
    }

    @Test
    void mutatedFrameWithACorrectChecksumIsDecodedOrRejected() {
        SplittableRandom random = new SplittableRandom(SEED + 1);
        long end = System.nanoTime() + NANOS;
        int read = 0;
        int refused = 0;
        for (int i = 0; i < ROUNDS || System.nanoTime() - end < 0; i++) {
            byte[] mutated =
                    PeerCodecTest.withValidChecksum(mutated(frames.get(random.nextInt(frames.size())), random));
            if (isRead(mutated)) {
                read++;
            } else {
                refused++;
            }
        }
        int readInAll = read;
        int refusedInAll = refused;
        assertTrue(
                Math.min(read, refused) > ROUNDS / 20,
                () -> readInAll + " were read, " + refusedInAll + " refused: the mutations no longer test both ways");
    }

    @Test
    void randomBytesAfterAValidHeaderAreDecodedOrRejected() {
        SplittableRandom random = new SplittableRandom(SEED + 2);
        long end = System.nanoTime() + NANOS;
        byte[] whole = frames.get(0);
        int head = 26 + 4 + 14;
        for (int i = 0; i < ROUNDS || System.nanoTime() - end < 0; i++) {
            byte[] frame = Arrays.copyOf(whole, head + 1 + random.nextInt(200) + 4);
            byte[] noise = new byte[frame.length - head];
            random.nextBytes(noise);
            noise[0] = (byte) random.nextInt(14);
            System.arraycopy(noise, 0, frame, head, noise.length);
            isRead(PeerCodecTest.withValidChecksum(frame));
        }
    }

    @Test
    void decodingAndEncodingAFrameGivesTheSameBytes() throws MalformedFrameException {
        for (byte[] frame : frames) {
            assertArrayEquals(frame, PeerCodec.encode(PeerCodec.decode(frame)));
        }
    }

    private static boolean isRead(byte[] frame) {
        try {
            PeerCodec.decode(frame);
            return true;
        } catch (MalformedFrameException e) {
            return false;
        } catch (RuntimeException e) {
            return fail(HexFormat.of().formatHex(frame), e);
        }
    }

    private static byte[] mutated(byte[] whole, SplittableRandom random) {
        byte[] frame = whole.clone();
        int place = random.nextInt(frame.length);
        switch (random.nextInt(5)) {
            case 0 -> frame[place] ^= (byte) (1 << random.nextInt(8));
            case 1 -> frame[place] = (byte) random.nextInt();
            case 2 -> frame = Arrays.copyOf(frame, Math.max(4, place));
            case 3 -> frame = Arrays.copyOf(frame, frame.length + 1 + random.nextInt(50));
            default -> {
                int[] lengths = {Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 1 << 30, frame.length};
                int at = Math.min(place, frame.length - 4);
                ByteBuffer.wrap(frame).putInt(at, lengths[random.nextInt(lengths.length)]);
            }
        }
        return frame;
    }
}
