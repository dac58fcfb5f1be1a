/** The service by HTTP: Tansu's resources and raft-kv's. They run the same commands as clients of Redis. */
package dev.huck.coordination.http;
