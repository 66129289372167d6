package io.matriarch.etcdapi;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.FullHttpRequest;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.FullHttpResponse;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpHeaders;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpMethod;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpUtil;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2StreamChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of one HTTP/1.1 connection, answered in order: the JSON gateway, and the pages beside it. */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int WAITING = 16;
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String JSON = "application/json";

    /** A request with its body taken out of Netty's memory. */
    private record Request(HttpMethod method, String path, String query, HttpHeaders headers, byte[] body, boolean keepAlive) {
    }

    private final Gateway gateway;
    private final Deque<Request> waiting = new ArrayDeque<>();
    private final BrowserHeaders browser = new BrowserHeaders();
    private Optional<JsonCall> running = Optional.empty();
    private boolean busy;
    /** The last name in the header {@code Host} that is ours; null before the first. */
    private String calledBefore;

    HttpConnection(Gateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.pipeline().addBefore(ctx.name(), null, browser);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest http) {
        String[] uri = http.uri().split("\\?", 2);
        Request request = new Request(http.method(), uri[0], uri.length > 1 ? uri[1] : "", http.headers(),
                ByteBufUtil.getBytes(http.content()), HttpUtil.isKeepAlive(http));
        if (!http.decoderResult().isSuccess()) {
            waiting.clear();
            ctx.writeAndFlush(JsonCall.page(400, TEXT, Unpooled.copiedBuffer("400 Bad Request\n", StandardCharsets.UTF_8)))
                    .addListener(ChannelFutureListener.CLOSE);
        } else if (waiting.size() >= WAITING) {
            ctx.close();
        } else if (busy) {
            waiting.add(request);
        } else {
            start(ctx, request);
        }
    }

    private void start(ChannelHandlerContext ctx, Request request) {
        busy = true;
        if (turnedAway(ctx, request)) {
            return;
        }
        if (isMisled(ctx, request.headers())) {
            answer(ctx, request, 421, TEXT, "the Host header does not match a name of this store: use an address or localhost, advertise the name to clients,"
                    + " or enable TLS\n");
            return;
        }
        Optional<Rpc> rpc = gateway.calls().schema().jsonCall(request.path());
        Optional<Function<Call, Inbound>> answer = rpc.flatMap(gateway.calls()::of);
        if (answer.isPresent() && request.method().equals(HttpMethod.POST)) {
            call(ctx, request, rpc.get(), answer.get());
        } else if (answer.isPresent()) {
            answer(ctx, request, 405, TEXT, "Method Not Allowed\n");
        } else {
            gateway.pages().find(request.path(), request.query()).ifPresentOrElse(page -> {
                if (request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD)) {
                    page.exceptionally(failure -> Page.text(500, Failures.status(failure).text() + "\n"))
                            .thenAccept(p -> ctx.executor().execute(() -> answer(ctx, request, p.status(), p.type(), p.body())));
                } else {
                    answer(ctx, request, 405, TEXT, "Method Not Allowed\n");
                }
            }, () -> notFound(ctx, request));
        }
    }

    private void notFound(ChannelHandlerContext ctx, Request request) {
        if (request.path().startsWith("/v2/")) {
            LOG.warn("A client requested {}, but the etcd v2 API is not supported. For Patroni, replace the etcd section with etcd3",
                    request.path().replaceAll("[^ -~]", "?"));
        }
        answer(ctx, request, 404, TEXT, request.path().startsWith("/v3") ? "Not Found\n" : "404 page not found\n");
    }

    /** Browsers tell where a request comes from, and whom they believe to call. */
    private boolean turnedAway(ChannelHandlerContext ctx, Request request) {
        Visitors visitors = gateway.visitors();
        String host = request.headers().get("Host", "");
        String origin = request.headers().get("Origin", "");
        boolean welcome = visitors.mayCome(origin);
        browser.allow(visitors.mayCome("*") ? "*" : welcome ? origin : "");
        if (!visitors.mayCall(host) && !isSecure(ctx.channel())) {
            answer(ctx, request, 421, TEXT, "this host name is not allowed without TLS: add it to --host-whitelist\n");
        } else if (!welcome && !origin.isEmpty() && !origin.replaceFirst("^[a-z]+://", "").equals(host)) {
            answer(ctx, request, 403, TEXT, "cross-origin requests to this store are not allowed\n");
        } else if (welcome && request.method().equals(HttpMethod.OPTIONS)) {
            answer(ctx, request, 200, TEXT, "");
        } else {
            return false;
        }
        return true;
    }

    private static boolean isSecure(Channel channel) {
        return (channel instanceof Http2StreamChannel stream ? stream.parent() : channel).pipeline().get(SslHandler.class) != null;
    }

    /** Without TLS only the name that is called tells on this host, and of browsers anywhere, whether somebody led them here. */
    private boolean isMisled(ChannelHandlerContext ctx, HttpHeaders headers) {
        Channel connection = Certified.connection(ctx.channel());
        boolean here = connection.localAddress() instanceof InetSocketAddress local && local.getAddress().isLoopbackAddress();
        return connection.pipeline().get(SslHandler.class) == null && (here || headers.contains("Origin"))
                && !isOurs(headers.get("Host", ""));
    }

    /** A client calls by the same name with every request. */
    private boolean isOurs(String host) {
        if (!host.equals(calledBefore)) {
            if (!gateway.visitors().isNamed(host) && !gateway.names().contain(host)) {
                return false;
            }
            calledBefore = host;
        }
        return true;
    }

    private void call(ChannelHandlerContext ctx, Request request, Rpc rpc, Function<Call, Inbound> answer) {
        List<Message> messages;
        try {
            messages = gateway.json().decode(rpc.request(), request.body(), rpc.clientStreams());
        } catch (IllegalArgumentException e) {
            Status status = rpc.clientStreams() ? Status.unknown(e.getMessage()) : Status.invalid(e.getMessage());
            answer(ctx, request, status.code().http(), JSON, JsonCall.plainError(status));
            return;
        }
        JsonCall call = new JsonCall(ctx.channel(), request.headers(), rpc, gateway, () -> finished(ctx, request));
        running = Optional.of(call);
        try {
            call.endInTime();
            Inbound inbound = answer.apply(call);
            for (Message message : messages) {
                inbound.message(message);
            }
            inbound.halfClosed();
        } catch (RuntimeException e) {
            call.end(Failures.status(e));
        }
    }

    private void answer(ChannelHandlerContext ctx, Request request, int status, String type, String body) {
        FullHttpResponse page = JsonCall.page(status, type, Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
        if (request.method().equals(HttpMethod.HEAD)) {
            page = page.replace(Unpooled.EMPTY_BUFFER);
        }
        ChannelFuture ignored = ctx.writeAndFlush(page);
        finished(ctx, request);
    }

    private void finished(ChannelHandlerContext ctx, Request request) {
        running = Optional.empty();
        busy = false;
        if (!request.keepAlive()) {
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        Request next = waiting.poll();
        if (next != null) {
            start(ctx, next);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting.clear();
        running.ifPresent(JsonCall::gone);
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
