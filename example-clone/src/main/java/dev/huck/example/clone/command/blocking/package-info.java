/** Blocking pops, and the redelivery of popped elements whose reply did not reach the client. */
package dev.huck.example.clone.command.blocking;
