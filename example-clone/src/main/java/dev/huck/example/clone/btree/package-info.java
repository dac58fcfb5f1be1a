/** A copy-on-write B+ tree: a sorted map of byte strings that can be captured for a snapshot in constant time. */
package dev.huck.example.clone.btree;
