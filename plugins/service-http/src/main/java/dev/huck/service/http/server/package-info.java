/** The HTTP server, which runs on connections that the node's transport hands over. */
package dev.huck.service.http.server;
