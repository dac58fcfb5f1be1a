package dev.huck.matrix;

import java.nio.file.Path;

/**
 * What a client needs on a real network.
 *
 * @param authority the certificate that has issued those of the nodes, in PEM
 * @param trustStore the same for Java, with {@link #STORE_PASSWORD}
 */
record Login(Path authority, Path trustStore, String user, String password) {
    static final String STORE_PASSWORD = "not-a-secret";
}
