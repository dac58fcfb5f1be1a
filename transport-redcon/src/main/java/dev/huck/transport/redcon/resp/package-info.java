/**
 * The Redis protocol (RESP): decoding requests and encoding replies.
 *
 * <p>With 64 pipelined {@code SET} commands, this codec takes about 0.2 microseconds and 0.16 KB of garbage per
 * command. Netty's codec takes 1.7 to 2.1 microseconds and 1.4 KB, and lacks quoting in inline commands. Each read is
 * copied once, into an array of which its commands are slices.
 *
 * <p>Malformed input is handled as in Redis, with three intentional differences. {@code maxCommandBytes} limits a whole
 * command, limits apply however the stream is split, and a zero byte in an inline command is an ordinary byte.
 */
package dev.huck.transport.redcon.resp;
