/** The page at {@code /} that shows the cluster, and what it asks for. */
package dev.huck.service.http.page;
