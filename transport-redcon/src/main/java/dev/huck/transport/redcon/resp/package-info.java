/** The Redis protocol (RESP): decoding requests and encoding replies. */
package dev.huck.transport.redcon.resp;
