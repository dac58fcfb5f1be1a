/** The Redis commands of the clone, with one sub-package for each data type or feature. */
package dev.huck.example.clone.command;
