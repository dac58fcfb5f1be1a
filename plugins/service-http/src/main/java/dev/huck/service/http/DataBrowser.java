package dev.huck.service.http;

import dev.huck.raft.api.Groups;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Lets the status page show a program's data, read-only and page by page. A {@code ResourceProvider} serves it in a
 * {@code DataBrowserResource}, at {@code /page/data/} followed by {@link dev.huck.raft.api.Options#programName}.
 *
 * <p>Read with {@link Request#client}, so that users see only what they may read. If a method fails with a
 * {@link dev.huck.raft.api.CommandException}, the page shows the message, which should begin with {@code NOPERM} if the
 * user lacks a right. No method may block.
 *
 * <p>The page repeats its request about every second while the user looks at the result. Views, filters, items and cursors
 * stand in the address bar, so they must keep their meaning without any state in the browser or the node.
 */
public interface DataBrowser {
    /**
     * One list that the user can choose, such as a database.
     *
     * @param id what {@link #list} and {@link #open} receive
     * @param label the name that the user sees
     * @param filterLabel the label of the field in which the user narrows the list; empty for no field
     */
    record View(String id, String label, String filterLabel) {}

    /**
     * Returns the lists that the program has.
     *
     * @param request the user's request
     * @return at least one list
     */
    CompletionStage<List<View>> views(Request request);

    /**
     * Returns one page of a list.
     *
     * @param request the user's request
     * @param view the id of the list
     * @param filter what the user has typed to narrow the list; may be empty
     * @param cursor the previous page's {@link DataTable#next}; empty for the first page
     * @return the page
     */
    CompletionStage<DataTable> list(Request request, String view, String filter, String cursor);

    /**
     * Returns one page of the content of a row.
     *
     * @param request the user's request
     * @param view the id of the list
     * @param item the item of the {@linkplain DataTable#row row}
     * @param cursor the previous page's {@link DataTable#next}; empty for the first page
     * @return the page
     */
    CompletionStage<DataTable> open(Request request, String view, String item, String cursor);

    /**
     * Returns the Raft group that has the data of a list. {@link Request#client} sends its commands there.
     *
     * @param view the id of the list, as the user has sent it
     * @return the group's name; {@link Groups#DEFAULT} by default
     */
    default String group(String view) {
        return Groups.DEFAULT;
    }
}
