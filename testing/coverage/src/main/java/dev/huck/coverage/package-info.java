/** Reads the reports of JaCoCo and PIT, and lists the branches and mutants that the tests miss. */
@NullMarked
package dev.huck.coverage;

import org.jspecify.annotations.NullMarked;
