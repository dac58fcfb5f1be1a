/**
 * The RDB format of Redis, for dump files and for the payloads of {@code DUMP}. This package does not depend on how the
 * clone stores its data.
 *
 * <p>Data is read in every encoding, and written in the simplest. No declared length is trusted.
 */
package dev.huck.example.clone.rdb;
