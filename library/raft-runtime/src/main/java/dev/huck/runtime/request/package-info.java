/** A client's command on its way into the log, as the connections and the event loop see it. */
package dev.huck.runtime.request;
