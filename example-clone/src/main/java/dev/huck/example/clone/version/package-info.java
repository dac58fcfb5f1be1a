/**
 * What each command version has, so that the entries of earlier releases replay as they ran, and a write takes effect only when
 * all members know it. A command's handler does not need to know its version.
 */
package dev.huck.example.clone.version;
