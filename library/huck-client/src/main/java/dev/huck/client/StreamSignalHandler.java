package dev.huck.client;

import io.lettuce.core.protocol.CommandHandler;
import io.lettuce.core.protocol.ProtocolKeyword;
import io.lettuce.core.protocol.RedisCommand;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;

/**
 * After a command with a {@link Keyword} is written, discards all input before Lettuce decodes it, and only signals its
 * arrival. Lettuce fails on push messages that contain a boolean, as those of {@code FOLLOW} do.
 */
final class StreamSignalHandler extends ChannelOutboundHandlerAdapter {
    /** The name of a command, with the action to run whenever input arrives. */
    record Keyword(String command, Runnable signal) implements ProtocolKeyword {
        @Override
        public byte[] getBytes() {
            return command.getBytes(StandardCharsets.UTF_8);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        if (message instanceof RedisCommand<?, ?, ?> command && command.getType() instanceof Keyword keyword) {
            String decoder = context.pipeline().context(CommandHandler.class).name();
            context.pipeline().addBefore(decoder, "stream-signal", new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext unused, Object input) {
                    ReferenceCountUtil.release(input);
                    keyword.signal().run();
                }
            });
        }
        super.write(context, message, promise);
    }
}
