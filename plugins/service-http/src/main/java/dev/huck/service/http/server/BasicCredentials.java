package dev.huck.service.http.server;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The user name and password from a request's Basic authorization header.
 *
 * @param user the user name; empty if none was sent
 * @param password the password; empty if none was sent
 */
record BasicCredentials(String user, String password) {
    static final BasicCredentials NONE = new BasicCredentials("", "");
    private static final String BASIC = "basic ";

    /**
     * Parses the {@code Authorization} header.
     *
     * @param authorization the header's value; null if it is absent
     * @return the credentials, or {@link #NONE} if the header is absent, malformed or not Basic
     */
    static BasicCredentials of(@Nullable String authorization) {
        if (authorization == null || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return NONE;
        }
        try {
            byte[] both = Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).strip());
            String text = new String(both, StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            return new BasicCredentials(text.substring(0, Math.max(0, colon)), text.substring(colon + 1));
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }
}
