package dev.huck.client;

import io.lettuce.core.resource.NettyCustomizer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Makes connections use an {@link SSLContext}. Lettuce has no option for that, so its TLS handler is replaced before
 * the channel connects.
 *
 * @param next customizes the channel afterwards
 */
record SslContextInstaller(Supplier<SSLContext> context, NettyCustomizer next) implements NettyCustomizer {
    @Override
    public void afterBootstrapInitialized(Bootstrap bootstrap) {
        next.afterBootstrapInitialized(bootstrap);
    }

    @Override
    public void afterChannelInitialized(Channel channel) {
        SslHandler original =
                Objects.requireNonNull(channel.pipeline().get(SslHandler.class), "a connection without TLS");
        SSLEngine model = original.engine();
        SSLEngine engine = context.get().createSSLEngine(model.getPeerHost(), model.getPeerPort());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        // Lettuce asks for a check of the host name, unless the URI's verifyPeer says otherwise.
        parameters.setEndpointIdentificationAlgorithm(model.getSSLParameters().getEndpointIdentificationAlgorithm());
        engine.setSSLParameters(parameters);
        SslHandler handler = new SslHandler(engine);
        handler.setHandshakeTimeoutMillis(original.getHandshakeTimeoutMillis());
        channel.pipeline().replace(original, null, handler);
        next.afterChannelInitialized(channel);
    }
}
