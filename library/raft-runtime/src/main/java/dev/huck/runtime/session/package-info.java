/** The replicated client sessions, which make a retried command take effect exactly once (dissertation §6.3). */
package dev.huck.runtime.session;
