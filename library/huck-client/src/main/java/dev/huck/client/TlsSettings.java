package dev.huck.client;

import dev.huck.common.SslContexts;
import io.lettuce.core.SslOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The ways in which a client's builder was told to use TLS. */
final class TlsSettings {
    @Nullable
    SslOptions ssl;

    @Nullable
    Supplier<SSLContext> sslContext;

    @Nullable
    PrivateKeyEntry key;

    List<X509Certificate> authorities = List.of();

    /** Returns the context for all connections; null to leave TLS to Lettuce. */
    @Nullable
    Supplier<SSLContext> context() {
        boolean hasStore = key != null || !authorities.isEmpty();
        if (Collections.frequency(List.of(hasStore, ssl != null, sslContext != null), true) > 1) {
            throw new IllegalArgumentException(
                    "configure TLS in one way: with sslContext, with keystore and truststore, or with ssl");
        }
        if (!hasStore) {
            return sslContext;
        }
        try {
            SSLContext context = SslContexts.of(key, authorities);
            return () -> context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
