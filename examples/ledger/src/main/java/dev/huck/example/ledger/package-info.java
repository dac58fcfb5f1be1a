/** A ledger with holds and idempotent payments, whose postings are copied to PostgreSQL. */
@NullMarked
package dev.huck.example.ledger;

import org.jspecify.annotations.NullMarked;
