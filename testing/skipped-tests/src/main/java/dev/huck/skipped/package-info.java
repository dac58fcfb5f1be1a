/** Lists the skipped tests at the end of a build. */
@org.jspecify.annotations.NullMarked
package dev.huck.skipped;
