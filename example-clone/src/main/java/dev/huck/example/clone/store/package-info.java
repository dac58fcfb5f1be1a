/**
 * The databases and their parts: values, collections, expiry, settings and the snapshot format. Commands access the
 * data through {@code Database}.
 */
package dev.huck.example.clone.store;
