package dev.huck.transport.redcon.peer;

import dev.huck.raft.api.Options;
import io.netty.buffer.ByteBuf;

/**
 * The wire protocol between peers. The connecting side sends a greeting, then frames: a length of four bytes,
 * big-endian, followed by that many bytes. In versions 2 and 3 both sides exchange hello messages and prove a secret or a
 * password before the first frame. The accepting side answers with single {@link #ACK} bytes, at most one every
 * {@link #ACK_INTERVAL_MILLIS} while frames arrive, so that the connecting side notices when the accepting side is gone. The
 * content of frames, including a checksum, is defined by the engine.
 */
public final class PeerProtocol {
    /**
     * The first bytes of a greeting. They are not a valid beginning of ASCII or UTF-8 text, so clients can't be
     * mistaken for peers.
     */
    private static final byte[] MAGIC = {(byte) 0xf5, 'H', 'K'};

    public static final int VERSION = 1;

    /** The link version in which both sides authenticate with the peer secret. */
    public static final int AUTHENTICATED_VERSION = 2;

    /** The link version in which both sides authenticate with a password of the clients. */
    public static final int PASSWORD_VERSION = 3;

    /** The length of a greeting, which consists of the magic bytes and the version. */
    public static final int GREETING_LENGTH = MAGIC.length + 1;

    static final int ACK = 0x06;
    static final long ACK_INTERVAL_MILLIS = 1000;

    /**
     * The allowance for a frame's content besides one command. A frame may contain several entries, but exceeds this
     * size only if a single entry does.
     */
    private static final int MAX_FRAME_OVERHEAD_BYTES = 64 << 20;

    /** The longest command that a node can be configured to accept. */
    private static final int MAX_COMMAND_BYTES = 512 << 20;

    private PeerProtocol() {}

    /** Whether these bytes are the beginning of a greeting. */
    public static boolean mayBeGreeting(ByteBuf in) {
        for (int i = 0; i < Math.min(MAGIC.length, in.readableBytes()); i++) {
            if (in.getByte(in.readerIndex() + i) != MAGIC[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the version in a complete greeting. */
    public static int version(ByteBuf greeting) {
        return greeting.getByte(greeting.readerIndex() + MAGIC.length);
    }

    static void writeGreeting(ByteBuf out, int version) {
        out.writeBytes(MAGIC).writeByte(version);
    }

    /**
     * The maximum length of a frame. It does not depend on the longest command that this node accepts from clients: the
     * leader may accept longer commands, and a node that refused them could never catch up.
     */
    public static int maxFrameBytes(Options options) {
        return Math.max(options.maxCommandBytes(), MAX_COMMAND_BYTES) + MAX_FRAME_OVERHEAD_BYTES;
    }
}
