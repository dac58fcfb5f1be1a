/** Destinations of replies: a client, a buffer until earlier replies are sent, another node, or a digest. */
package dev.huck.runtime.reply;
