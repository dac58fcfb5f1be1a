/** TLS for incoming and outgoing connections: certificates and their files, handshakes, and error messages. */
package dev.huck.transport.redcon.tls;
