package dev.huck.service.http.page;

import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Serves the static files of the status page. The files contain no cluster data, so they need no login. */
final class StaticFileResource implements Resource {
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");
    private static final String INDEX_FILE = "/index.html";
    /** Only these files are served, so a request can't read other resources of the module. */
    private static final String[] NAMES = {
        INDEX_FILE,
        "/page.css",
        "/icon.svg",
        "/main.js",
        "/source.js",
        "/summary.js",
        "/problems.js",
        "/ring.js",
        "/members.js",
        "/groups.js",
        "/history.js",
        "/charts.js",
        "/tabs.js",
        "/confirm.js",
        "/data.js",
        "/rows.js",
        "/calls.js",
        "/form.js",
        "/calls.css",
        "/changes.js",
        "/words.js"
    };

    private final Map<String, Response> files = new TreeMap<>();

    StaticFileResource() {
        for (String name : NAMES) {
            files.put(name, read(name));
        }
    }

    private static Response read(String name) {
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        try (InputStream file = StaticFileResource.class.getResourceAsStream(name.substring(1))) {
            if (file == null || type == null) {
                throw new IllegalStateException("the module lacks its file " + name);
            }
            return Response.of(200, type, file.readAllBytes()).with("cache-control", "no-cache");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        Response file = files.get(request.below().isEmpty() ? INDEX_FILE : request.below());
        return CompletableFuture.completedFuture(
                file == null
                        ? Response.text(404, "the page has no such file")
                        : file.with("content-security-policy", contentSecurityPolicy(request)));
    }

    /**
     * Returns a content security policy that lets the page load only its own files and contact only cluster members.
     * The policy also keeps received text from becoming markup or script, even if the page's code has a bug.
     */
    private static String contentSecurityPolicy(Request request) {
        String members = request.node().status().members().stream()
                .flatMap(member -> CorsPolicy.of(member.address()).stream())
                .collect(Collectors.joining(" "));
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' " + members
                + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
                + "; require-trusted-types-for 'script'; trusted-types 'none'";
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean allowsAnyOrigin() {
        return true;
    }
}
