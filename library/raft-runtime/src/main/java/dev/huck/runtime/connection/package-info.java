/** The code that runs on a connection's thread: it authorizes, routes and queues the commands of a client. */
package dev.huck.runtime.connection;
