package dev.huck.matrix;

import java.nio.file.Path;

/**
 * The trusted certificate, user name and password with which a client connects to a secured cluster.
 *
 * @param authority the CA certificate that signed the nodes' certificates, in PEM
 * @param trustStore the CA certificate as a Java trust store, protected by {@link #STORE_PASSWORD}
 */
record ClientCredentials(Path authority, Path trustStore, String user, String password) {
    static final String STORE_PASSWORD = "not-a-secret";
}
