/** Encodes requests and counts replies, in RESP, HTTP and gRPC. This package uses no sockets and no clock. */
package dev.huck.bench.load.protocol;
