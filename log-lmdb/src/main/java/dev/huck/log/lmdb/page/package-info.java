/** Reads LMDB's data file in plain Java, because LMDB itself crashes the process on certain damaged pages. */
package dev.huck.log.lmdb.page;
