/**
 * Code shared by Huck's own modules; not part of the API. Released versions of those modules link against this package
 * and run on the current API, so its public names must stay.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.raft.api.internal;
