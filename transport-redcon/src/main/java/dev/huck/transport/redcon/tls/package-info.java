/**
 * TLS for incoming and outgoing connections: certificates and their files, handshakes, and error messages.
 *
 * <p>All connections are asked for a certificate, but only peers need one. The trust of an application's
 * {@code SSLContext} can't be learned reliably, so it never counts as authentication of peers. Keystores are read into
 * keys and certificates, and then treated like PEM files.
 *
 * <p>A handshake takes 5 ms. On an I/O thread, handshakes raise the 99th percentile of other clients' latency from 0.9
 * to 4.9 ms. Nodes identify themselves by ALPN to get their own handshake thread; faking that name gains only the other
 * queue. BoringSSL saves a third of a command's cost, and four fifths of a handshake's.
 */
package dev.huck.transport.redcon.tls;
