package dev.huck.bench.load.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Encodes etcd put requests in gRPC, as two HTTP/2 frames each. A client library would take more CPU time from the
 * servers, which share the host. As with a client library, a connection sends its headers only once and refers to them
 * by index afterwards.
 */
final class EtcdPutProtocol implements LoadProtocol {
    static final int FRAME_HEADER_BYTES = 9;
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int END_STREAM = 1;

    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    /** The offset of the stream id in a frame. */
    private static final int STREAM_ID_OFFSET = 5;

    private static final byte[] POST_HTTP = {(byte) 0x83, (byte) 0x86};
    /** HPACK indexes of the headers that {@link #literalHeader} encoded, in the order in which they were sent. */
    private static final byte[] INDEXED_HEADERS = {(byte) 0xc1, (byte) 0xc0, (byte) 0xbf, (byte) 0xbe};

    private static final int FIRST_STREAM = 1;
    private static final int SECOND_STREAM = 3;

    private final byte[] message;
    private final LoadRequestTemplate put;
    private final int dataFrame;
    private final LongSupplier keys;
    /** Stream ids only have to increase within a connection, so all connections share one counter. */
    private int stream = SECOND_STREAM;

    EtcdPutProtocol(int size, LongSupplier keys) {
        this.keys = keys;
        this.message = message(size);
        byte[] headers = join(POST_HTTP, INDEXED_HEADERS);
        this.dataFrame = FRAME_HEADER_BYTES + headers.length;
        this.put = new LoadRequestTemplate(request(0, headers), CoordinatorPutProtocol.DIGITS);
    }

    @Override
    public int maxRequestBytes() {
        return put.length();
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        int start = out.position();
        put.put(out, keys.getAsLong());
        stream += 2;
        out.putInt(start + STREAM_ID_OFFSET, stream);
        out.putInt(start + dataFrame + STREAM_ID_OFFSET, stream);
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        return new GrpcReplyCounter(errors);
    }

    /**
     * The first put carries the full headers. Its reply arrives after the server's SETTINGS frame, which is
     * acknowledged together with the second put.
     */
    @Override
    public List<byte[]> handshakeRequests() {
        byte[] windowIncrement = ByteBuffer.allocate(Integer.BYTES)
                .putInt(Integer.MAX_VALUE - 0xffff)
                .array();
        return List.of(
                join(
                        ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
                        frame(SETTINGS, 0, 0),
                        frame(WINDOW_UPDATE, 0, 0, windowIncrement), // A window for all replies.
                        request(
                                FIRST_STREAM,
                                join(
                                        POST_HTTP,
                                        literalHeader(1, "localhost"), // :authority
                                        literalHeader(4, "/etcdserverpb.KV/Put"), // :path
                                        literalHeader(31, "application/grpc"), // content-type
                                        literalHeader(0, "te", "trailers")))),
                join(frame(SETTINGS, ACK, 0), request(SECOND_STREAM, join(POST_HTTP, INDEXED_HEADERS))));
    }

    private byte[] request(int to, byte[] headers) {
        return join(frame(HEADERS, END_HEADERS, to, headers), frame(DATA, END_STREAM, to, message));
    }

    /**
     * Encodes a header that the server adds to its HPACK table. The header's name is given by an index or, if the index
     * is 0, by the first text.
     */
    private static byte[] literalHeader(int name, String... texts) {
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        header.write(0x40 | name);
        for (String text : texts) {
            header.write(text.length());
            header.writeBytes(ascii(text));
        }
        return header.toByteArray();
    }

    /** Encodes a length-prefixed {@code PutRequest} with a key and a value. */
    private static byte[] message(int size) {
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        field(fields, 1, CoordinatorPutProtocol.KEY);
        field(fields, 2, LoadRequestTemplate.randomLetters(size));
        ByteBuffer message = ByteBuffer.allocate(1 + Integer.BYTES + fields.size());
        return message.put((byte) 0)
                .putInt(fields.size())
                .put(fields.toByteArray())
                .array();
    }

    private static void field(ByteArrayOutputStream out, int number, String text) {
        out.write(number << 3 | 2);
        int rest = text.length();
        for (; rest > 0x7f; rest >>>= 7) {
            out.write((rest & 0x7f) | 0x80);
        }
        out.write(rest);
        out.writeBytes(ascii(text));
    }

    static byte[] frame(int type, int flags, int stream, byte... payload) {
        return ByteBuffer.allocate(FRAME_HEADER_BYTES + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
