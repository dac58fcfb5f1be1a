/**
 * Netty's threads and sockets, for both clients and peers.
 *
 * <p>Netty's {@code epoll} is used if it is available, and Java's selectors otherwise. It gains 10 to 14 % at pipelines
 * 1 and 16, and costs 2 to 3 % at 64. On a module path, the native library must be a root module
 * ({@code --add-modules ALL-MODULE-PATH}). {@code io_uring} gains up to 9 %, but is often forbidden in containers.
 *
 * <p>A run of {@code ReplySender} covers at least 256 replies and half of the waiting clients. The batches of shorter
 * runs cost more than the overlap gains. A second I/O thread on two processors takes more processor time for a similar
 * gain.
 */
package dev.huck.transport.redcon.io;
