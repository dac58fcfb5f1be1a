package dev.huck.service.http.server;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A request's user name and password.
 *
 * @param user the name; empty for none
 * @param password the password; empty for none
 */
record Credentials(String user, String password) {
    static final Credentials NONE = new Credentials("", "");
    private static final String BASIC = "basic ";

    /**
     * Reads the header {@code Authorization}.
     *
     * @param authorization as sent; null for none
     * @return none, if there are none that a node understands
     */
    static Credentials of(@Nullable String authorization) {
        if (authorization == null || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return NONE;
        }
        try {
            byte[] both = Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).strip());
            String text = new String(both, StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            return new Credentials(text.substring(0, Math.max(0, colon)), text.substring(colon + 1));
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }
}
