/** Helpers of the API that Huck's other modules use too; not part of the API. They use no type of the API. */
package dev.huck.raft.api.internal;
