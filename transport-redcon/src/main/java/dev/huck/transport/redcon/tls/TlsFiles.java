package dev.huck.transport.redcon.tls;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The contents of the certificate, key and CA files, as read at one time. */
record TlsFiles(Pem cert, Pem key, @Nullable Pem ca) {

    /**
     * Reads the files that the options name.
     *
     * @param options options that name a certificate and a key
     */
    static TlsFiles read(Options options) throws IOException {
        Path ca = options.tlsCa().orElse(null);
        return new TlsFiles(
                Pem.read(options.tlsCert().orElseThrow()),
                Pem.read(options.tlsKey().orElseThrow()),
                ca == null ? null : Pem.read(ca));
    }

    /** Whether the files' contents are the same; modification times and symbolic links are ignored. */
    boolean hasSameContent(TlsFiles other) {
        return Arrays.equals(cert.content(), other.cert.content())
                && Arrays.equals(key.content(), other.key.content())
                && (ca == null || other.ca == null || Arrays.equals(ca.content(), other.ca.content()));
    }
}
