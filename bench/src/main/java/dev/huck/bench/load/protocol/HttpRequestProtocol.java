package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/** Encodes one HTTP request again and again, with another key number in place of {@link RespCommandProtocol#NUMBER}. */
public final class HttpRequestProtocol implements LoadProtocol {
    private final LoadRequestTemplate request;
    private final LongSupplier keys;

    private HttpRequestProtocol(String request, LongSupplier keys) {
        this.request = new LoadRequestTemplate(request.getBytes(StandardCharsets.US_ASCII), RespCommandProtocol.DIGITS);
        this.keys = keys;
    }

    /** Returns a protocol for a GET request whose target has the key. */
    public static LoadProtocol get(LongSupplier keys, String target) {
        return new HttpRequestProtocol("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n", keys);
    }

    /** Returns a protocol for a POST request whose body has the key, and only ASCII characters. */
    public static LoadProtocol post(LongSupplier keys, String target, String json) {
        return new HttpRequestProtocol(
                "POST " + target + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
                        + json.length() + "\r\n\r\n" + json,
                keys);
    }

    @Override
    public int maxRequestBytes() {
        return request.length();
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        request.put(out, keys.getAsLong());
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        return new HttpResponseCounter(errors);
    }
}
