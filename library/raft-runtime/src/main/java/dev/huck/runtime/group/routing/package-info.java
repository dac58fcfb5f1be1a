/** A client's routes to several groups, and the order of their replies. */
package dev.huck.runtime.group.routing;
