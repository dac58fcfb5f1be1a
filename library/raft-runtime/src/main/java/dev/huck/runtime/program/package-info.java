/** Makes sure that a changed program gives each logged write the outcome that the write had before. */
package dev.huck.runtime.program;
