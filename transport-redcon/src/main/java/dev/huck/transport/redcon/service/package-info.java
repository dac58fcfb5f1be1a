/**
 * Connections of clients that speak a protocol other than RESP, either detected from their first bytes or handed over
 * by a command.
 *
 * <p>A client speaks RESP unless a protocol recognises its first bytes within 4 KiB, before the timeout for partial
 * commands, and before the client half-closes. Unrecognised HTTP requests end at {@code HttpRequestGuard}, which sees
 * only inline commands.
 *
 * <p>A service's connection has the limits of a RESP client, and an exception in a service closes only that connection.
 * A half-close ends the connection, because the transport can't know whether an answer is still to come.
 *
 * <p>For a takeover, the engine must pause reading while it receives the command. Otherwise the following bytes are
 * parsed as RESP.
 */
package dev.huck.transport.redcon.service;
