/**
 * The RDB format of Redis, for dump files and for the payloads of {@code DUMP}. This package does not depend on how the
 * clone stores its data.
 */
package dev.huck.example.clone.rdb;
