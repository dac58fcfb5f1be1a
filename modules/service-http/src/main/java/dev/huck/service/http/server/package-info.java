/** Speaks HTTP with the clients of a node. */
package dev.huck.service.http.server;
