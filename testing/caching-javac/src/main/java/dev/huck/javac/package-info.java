/** A compiler for Maven's compiler plugin. */
@NullMarked
package dev.huck.javac;

import org.jspecify.annotations.NullMarked;
