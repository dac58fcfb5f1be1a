package dev.huck.log.lmdb.page;

/** A page of the data file has content that LMDB can't have written. */
public final class DamagedPageException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message is the page's name, such as "page 7", followed by {@code what}. */
    DamagedPageException(long page, String what) {
        super("page " + page + " " + what, null, false, false);
    }
}
