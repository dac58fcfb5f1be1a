package dev.huck.spring;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.springframework.boot.ssl.SslBundles;

/** The current TLS context of an SSL bundle, which is replaced when Spring Boot reloads that bundle. */
final class BundleSslContext implements Supplier<SSLContext> {
    private volatile SSLContext current;

    BundleSslContext(SslBundles bundles, String name) {
        current = bundles.getBundle(name).createSslContext();
        bundles.addBundleUpdateHandler(name, bundle -> current = bundle.createSslContext());
    }

    @Override
    public SSLContext get() {
        return current;
    }
}
