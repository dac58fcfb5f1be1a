package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.service.http.HttpTestNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the status page's resources and which origins may use them. */
class StatusPageResourcesTest {
    private HttpTestNode served;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        served = new HttpTestNode(folder, options -> options.programName("counter"));
    }

    @AfterEach
    void stop() {
        served.close();
    }

    /**
     * Returns an Origin header with the node's member address. It differs from the Host header of the tests, so the
     * node treats it as another member's page.
     */
    private String memberOriginHeader() {
        return "Origin: http://" + served.node.address();
    }

    private static void assertStatus(int status, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), answer);
    }

    private String change(String form, String header) throws IOException {
        return served.exchange("POST /page/change HTTP/1.1|Host: 127.0.0.1|Connection: close|" + header
                + "|Content-Type: application/x-www-form-urlencoded|Content-Length: " + form.length() + "||" + form);
    }

    @Test
    void contentSecurityPolicyForbidsForeignContentAndGeneratedMarkup() throws IOException {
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
    void dataBrowserOfTheManualShowsACounter() throws IOException {
        String page = served.get("/page/data/counter?view=counters");
        assertTrue(page.contains("\"cells\":[\"visits\",\"0\"]"), page);
    }

    @Test
    void onlyPagesOfMembersMayReadTheClusterStatusCrossOrigin() throws IOException {
        String allowed = "\r\naccess-control-allow-origin: http://" + served.node.address() + "\r\n";
        String read = served.get("/page/cluster", memberOriginHeader());
        assertStatus(200, read);
        assertTrue(read.contains(allowed), read);
        String preflight = served.exchange(
                "OPTIONS /page/cluster HTTP/1.1|Host: 127.0.0.1|Connection: close|" + memberOriginHeader() + "||");
        assertStatus(204, preflight);
        assertTrue(preflight.contains(allowed), preflight);
        assertTrue(preflight.contains("\r\naccess-control-allow-headers: authorization\r\n"), preflight);
        String other = served.get("/page/cluster", "Origin: http://127.0.0.1:1");
        assertStatus(403, other);
        assertFalse(other.contains("access-control"), other);
    }

    @Test
    void onlyTheNodesOwnPageMayPerformAdminActions() throws Exception {
        assertStatus(403, change("change=snapshot", memberOriginHeader()));
        assertEquals(0, served.node.status().snapshotIndex());
        assertStatus(200, change("change=snapshot", "Origin: http://127.0.0.1"));
        served.await("the snapshot", status -> status.snapshotIndex() > 0);
        assertStatus(400, change("change=flushall", "Accept: */*"));
        assertStatus(400, change("change=add&member=nowhere", "Accept: */*"));
    }
}
