/**
 * RESP client connections: dispatching their commands, sending their replies, the connection limits, and the commands
 * that the transport answers itself.
 */
package dev.huck.transport.redcon.client;
