package dev.huck.example.clone.store;

/** A key of {@code WATCH}, and the replicated time since which it is watched. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WatchedKey(int database, byte[] key, long since) {}
