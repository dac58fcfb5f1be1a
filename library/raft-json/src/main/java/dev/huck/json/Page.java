package dev.huck.json;

import java.util.List;
import java.util.Optional;

/**
 * Some rows of a {@link Table} or an {@link Index}. A method of a service may return a page. Across all pages, a row that stays in its
 * place appears exactly once.
 *
 * @param rows the rows
 * @param next the cursor for the following page; empty if there were no more rows. It reveals the keys of this page's last row
 * @param <V> the rows
 */
public record Page<V>(List<V> rows, Optional<String> next) {}
