/** Code that several of Huck's modules share; not an API. */
package dev.huck.common;
