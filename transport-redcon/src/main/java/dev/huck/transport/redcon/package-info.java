/**
 * The transport "redcon": the Redis protocol for clients, and links between nodes, on one port.
 *
 * <p>The provider declares every {@code SecurityOption}.
 *
 * <p>Every new connection first counts as a client. 96 slots are reserved for peers, and 16 overflow slots admit
 * clients beyond the limit, each for five seconds. Over RESP, an overflow client may use only administrative commands.
 * Administrator rights alone do not admit a client, because with one shared password every application has them.
 */
package dev.huck.transport.redcon;
