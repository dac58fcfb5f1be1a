package dev.huck.service.http.page;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page in headless Chromium, driven through its DevTools protocol. */
final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("huck.patience.seconds", 60));
    /** A picture is one message. */
    private static final int LONGEST = 64 << 20;

    private static final Pattern PAGE = Pattern.compile("\"webSocketDebuggerUrl\": \"([^\"]+/page/[^\"]+)\"");

    private final Process process;
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel socket;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    /** What the page has complained of. */
    private final List<String> complaints = new ArrayList<>();

    private int calls;

    /** The browser's program, named by {@code -Dhuck.chromium} or found on the path. */
    static Optional<String> program() {
        String told = System.getProperty("huck.chromium");
        return told != null
                ? Optional.of(told)
                : Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                        .flatMap(folder -> Stream.of("chromium", "chromium-browser", "google-chrome")
                                .map(name -> Path.of(folder, name)))
                        .filter(Files::isExecutable)
                        .map(Path::toString)
                        .findFirst();
    }

    /**
     * Starts the browser.
     *
     * @param folder an empty one, for its files
     */
    Browser(Path folder) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program().orElseThrow(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + folder));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // it does not start as root otherwise
        }
        command.add("about:blank");
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .start();
        Path port = folder.resolve("DevToolsActivePort");
        await("the browser to start", () -> Files.exists(port) && lines(port).size() > 1);
        URI targets = URI.create("http://127.0.0.1:" + lines(port).get(0) + "/json/list");
        Matcher[] page = new Matcher[1];
        await("the browser to open a page", () -> {
            page[0] = PAGE.matcher(get(targets));
            return page[0].find();
        });
        socket = connect(URI.create(page[0].group(1)));
        call("Runtime.enable", "{}");
        call("Log.enable", "{}");
        call("Page.enable", "{}");
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            return List.of();
        }
    }

    private static String get(URI uri) {
        try (InputStream in = uri.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private Channel connect(URI page) {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        Channel channel = new Bootstrap()
                .group(threads)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel each) {
                        each.pipeline()
                                .addLast(
                                        new HttpClientCodec(),
                                        new HttpObjectAggregator(LONGEST),
                                        new WebSocketClientProtocolHandler(WebSocketClientProtocolConfig.newBuilder()
                                                .webSocketUri(page)
                                                .maxFramePayloadLength(LONGEST)
                                                .build()),
                                        new WebSocketFrameAggregator(LONGEST),
                                        new Listener(ready));
                    }
                })
                .connect(page.getHost(), page.getPort())
                .syncUninterruptibly()
                .channel();
        ready.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        return channel;
    }

    private final class Listener extends SimpleChannelInboundHandler<TextWebSocketFrame> {
        private final CompletableFuture<Void> ready;

        Listener(CompletableFuture<Void> ready) {
            this.ready = ready;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
                ready.complete(null);
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, TextWebSocketFrame frame) {
            String message = frame.text();
            if (message.startsWith("{\"id\":")) {
                answers.add(message);
            } else if (message.contains("exceptionThrown") || message.contains("\"source\":\"security\"")) {
                synchronized (complaints) {
                    complaints.add(message);
                }
            }
        }
    }

    private String call(String method, String parameters) {
        String id = "{\"id\":" + ++calls;
        socket.writeAndFlush(
                        new TextWebSocketFrame(id + ",\"method\":\"" + method + "\",\"params\":" + parameters + "}"))
                .syncUninterruptibly();
        try {
            while (true) {
                String answer = answers.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                if (answer == null) {
                    throw new AssertionError("the browser does not answer " + method);
                }
                if (answer.startsWith(id + ",")) {
                    return answer;
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String part(String answer, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(answer);
        if (!found.find()) {
            throw new AssertionError(answer);
        }
        return found.group(1);
    }

    /** Opens a page. */
    void open(String address) {
        call("Page.navigate", Json.object().with("url", address).toString());
    }

    /** Returns the value of an expression of the page's, as text. */
    String value(String expression) {
        // Encoded so that nothing in it has to be escaped in an answer.
        String answer = call(
                "Runtime.evaluate",
                Json.object()
                        .with("expression", "encodeURIComponent(String(" + expression + "))")
                        .toString());
        return URLDecoder.decode(part(answer, "value"), StandardCharsets.UTF_8);
    }

    /** The text that somebody sees at a CSS selector; empty if there is nothing. */
    String text(String selector) {
        return value("(found => found?.checkVisibility() ? found.innerText : '')(document.querySelector('" + selector
                + "'))");
    }

    void click(String selector) {
        value("document.querySelector('" + selector + "').click()");
    }

    /** Types a key, such as {@code Tab}, with its number and, if it has one, its text. */
    void press(String key, int code, String text) {
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Json.object()
                            .with("type", type)
                            .with("key", key)
                            .with("code", key)
                            .with("windowsVirtualKeyCode", code)
                            .with("text", type.equals("keyDown") ? text : "")
                            .toString());
        }
    }

    /** Becomes another screen. */
    void become(int width, int height, boolean isDark) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Json.object()
                        .with("width", width)
                        .with("height", height)
                        .with("deviceScaleFactor", 1)
                        .with("mobile", false)
                        .toString());
        call(
                "Emulation.setEmulatedMedia",
                Json.object()
                        .with(
                                "features",
                                Map.of("prefers-color-scheme", isDark ? "dark" : "light")
                                        .entrySet(),
                                (json, e) -> json.with("name", e.getKey()).with("value", e.getValue()))
                        .toString());
    }

    /** Writes a picture of the screen. */
    void photograph(Path file) throws IOException {
        String answer = call("Page.captureScreenshot", "{}");
        Files.createDirectories(file.getParent());
        Files.write(file, Base64.getDecoder().decode(part(answer, "data")));
    }

    /** Errors of the page's code, and what its policy has kept it from. */
    List<String> complaints() {
        synchronized (complaints) {
            return List.copyOf(complaints);
        }
    }

    void awaitText(String selector, String part) {
        String[] seen = {""};
        try {
            await(part, () -> {
                seen[0] = text(selector);
                return seen[0].contains(part);
            });
        } catch (AssertionError e) {
            throw new AssertionError(selector + " should say '" + part + "' and says '" + seen[0] + "'", e);
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("waited in vain for " + what);
            }
            try {
                Thread.sleep(20);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void close() {
        socket.close().syncUninterruptibly();
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        // The browser first: it would start helpers again, and they would write to a folder that is being deleted.
        List<ProcessHandle> helpers = process.descendants().toList();
        process.destroyForcibly();
        helpers.forEach(ProcessHandle::destroyForcibly);
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
