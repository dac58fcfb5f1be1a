package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.service.http.Served;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the status page's resources and which origins may use them. */
class PageResourcesTest {
    private Served served;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        served = new Served(folder, options -> options);
    }

    @AfterEach
    void stop() {
        served.close();
    }

    /**
     * Returns an Origin header with the node's member address. It differs from the Host header of the tests, so the
     * node treats it as another member's page.
     */
    private String ofMember() {
        return "Origin: http://" + served.node.address();
    }

    private static void assertStatus(int status, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), answer);
    }

    private String change(String form, String header) throws IOException {
        return served.ask("POST /page/change HTTP/1.1|Host: 127.0.0.1|Connection: close|" + header
                + "|Content-Type: application/x-www-form-urlencoded|Content-Length: " + form.length() + "||" + form);
    }

    @Test
    void thePageMayLoadNothingFromElsewhereAndMakeNoMarkup() throws IOException {
        String page = served.get("/");
        assertStatus(200, page);
        String policy = page.lines()
                .filter(line -> line.startsWith("content-security-policy: "))
                .findFirst()
                .orElseThrow();
        assertTrue(policy.contains("default-src 'none'; script-src 'self'; style-src 'self';"), policy);
        assertTrue(policy.contains("require-trusted-types-for 'script'; trusted-types 'none'"), policy);
        assertStatus(404, served.get("/page/PageResources.class"));
        assertStatus(404, served.get("/page/../page/PageResources.class"));
    }

    @Test
    void pagesOfMembersMayReadAndThoseOfOthersNothing() throws IOException {
        String allowed = "\r\naccess-control-allow-origin: http://" + served.node.address() + "\r\n";
        String read = served.get("/page/cluster", ofMember());
        assertStatus(200, read);
        assertTrue(read.contains(allowed), read);
        String before =
                served.ask("OPTIONS /page/cluster HTTP/1.1|Host: 127.0.0.1|Connection: close|" + ofMember() + "||");
        assertStatus(204, before);
        assertTrue(before.contains(allowed), before);
        assertTrue(before.contains("\r\naccess-control-allow-headers: authorization\r\n"), before);
        String other = served.get("/page/cluster", "Origin: http://127.0.0.1:1");
        assertStatus(403, other);
        assertFalse(other.contains("access-control"), other);
    }

    @Test
    void onlyTheNodesOwnPageMayChangeAnything() throws Exception {
        assertStatus(403, change("change=snapshot", ofMember()));
        assertEquals(0, served.node.status().snapshotIndex());
        assertStatus(200, change("change=snapshot", "Origin: http://127.0.0.1"));
        served.await("the snapshot", status -> status.snapshotIndex() > 0);
        assertStatus(400, change("change=flushall", "Accept: */*"));
        assertStatus(400, change("change=add&member=nowhere", "Accept: */*"));
    }
}
