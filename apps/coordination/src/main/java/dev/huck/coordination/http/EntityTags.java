package dev.huck.coordination.http;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of the header {@code If-Match} or {@code If-None-Match} (RFC 9110, section 13.1). A key's entity tag is the
 * number of its last change, so tags that are no such numbers never match, and are left out.
 *
 * @param isAny whether the value is {@code *}
 * @param strong the numbers in the strong tags
 * @param weak the numbers in the tags that begin with {@code W/}
 */
record EntityTags(boolean isAny, List<Long> strong, List<Long> weak) {
    private static final Pattern TAG = Pattern.compile("\\G[\\s,]*(W/)?\"([^\"]*)\"[\\s,]*");
    private static final Pattern CHANGE_NUMBER = Pattern.compile("\\d{1,18}");

    /**
     * Parses a header's value.
     *
     * @throws IllegalArgumentException if the value is not a list of entity tags; the message is for the client
     */
    static EntityTags parse(String header) {
        if (header.strip().equals("*")) {
            return new EntityTags(true, List.of(), List.of());
        }
        List<Long> strong = new ArrayList<>();
        List<Long> weak = new ArrayList<>();
        int end = 0;
        for (Matcher tag = TAG.matcher(header); tag.find(); end = tag.end()) {
            if (CHANGE_NUMBER.matcher(tag.group(2)).matches()) {
                (tag.group(1) == null ? strong : weak).add(Long.valueOf(tag.group(2)));
            }
        }
        if (end == 0 || end < header.length()) {
            throw new IllegalArgumentException("If-Match and If-None-Match take * or ETags in quotes, such as \"9\"");
        }
        return new EntityTags(false, strong, weak);
    }

    boolean matchesStrongly(long change) {
        return isAny || strong.contains(change);
    }

    boolean matchesWeakly(long change) {
        return matchesStrongly(change) || weak.contains(change);
    }
}
