package dev.huck.transport.redcon.io;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;

/**
 * Keeps a socket in the epoll set while it waits for no event, as after a client's half-close. Netty 4.2.21 deletes such
 * a socket from the set, but goes on treating it as added. When a long reply then has to wait for the socket,
 * {@code EPOLL_CTL_MOD} fails, and the rest of the reply is lost.
 */
record RetainingEpollHandler(IoHandler delegate) implements IoHandler {
    static IoHandlerFactory newFactory() {
        IoHandlerFactory epoll = EpollIoHandler.newFactory();
        return executor -> new RetainingEpollHandler(epoll.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new Registration(delegate.register(handle));
    }

    @Override
    public void initialize() {
        delegate.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return delegate.run(context);
    }

    @Override
    public void prepareToDestroy() {
        delegate.prepareToDestroy();
    }

    @Override
    public void destroy() {
        delegate.destroy();
    }

    @Override
    public void wakeup() {
        delegate.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return delegate.isCompatible(handleType);
    }

    private record Registration(IoRegistration delegate) implements IoRegistration {
        @Override
        public long submit(IoOps ops) {
            // Linux reports errors and hang-ups even if nobody asks. Edge-triggered, they wake the thread only once.
            boolean isEmpty = ops instanceof EpollIoOps events && events.value() == 0;
            return delegate.submit(isEmpty ? EpollIoOps.EPOLLET : ops);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
        public <T> T attachment() {
            return delegate.attachment();
        }

        @Override
        public boolean isValid() {
            return delegate.isValid();
        }

        @Override
        public boolean cancel() {
            return delegate.cancel();
        }
    }
}
