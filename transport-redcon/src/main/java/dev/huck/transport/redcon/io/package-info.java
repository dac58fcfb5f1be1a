/** Netty's threads and sockets, for both clients and peers. */
package dev.huck.transport.redcon.io;
