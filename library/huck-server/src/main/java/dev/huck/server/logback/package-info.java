/** Logback's defaults for a program that has this module on its path, but runs no server. Not exported. */
package dev.huck.server.logback;
