/**
 * Connections of clients that speak a protocol other than RESP, either detected from their first bytes or handed over
 * by a command.
 */
package dev.huck.transport.redcon.service;
