package dev.portolan.chaos.federation;

import com.google.common.base.Strings;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.members.connect.MemberClients;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.connect.TunnelProxy;
import dev.portolan.members.view.UsageParser;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * One control node's network to the members. It replaces fabric8 and nothing above it, so the
 * connections, fencing, probes and caches are the real ones. A request completes or fails at once.
 *
 * <p>The interfaces of fabric8 have hundreds of methods, so proxies implement the few that Portolan
 * calls.
 */
final class VirtualClients implements MemberClients {
    /** Only tunnels and streams would use it, and the simulation opens none. */
    private static final Vertx IDLE_VERTX =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));

    private final List<VirtualMember> members;
    private final long seed;
    private final BiConsumer<VirtualMember, WatchEvent> writes;
    private final List<VirtualInformer> informers = new ArrayList<>();

    /**
     * @param writes receives each change that a request of this node makes
     */
    VirtualClients(
            List<VirtualMember> members, long seed, BiConsumer<VirtualMember, WatchEvent> writes) {
        this.members = members;
        this.seed = seed;
        this.writes = writes;
    }

    /** Delivers the pending lists and watch events. */
    void step() {
        informers.removeIf(VirtualInformer::isStopped);
        List.copyOf(informers).forEach(VirtualInformer::step);
    }

    @Override
    public KubernetesClient open(String endpoint, MemberCredentials credentials) {
        URI uri = URI.create(endpoint);
        return client(
                uri,
                credentials.token().orElse(""),
                members.stream()
                        .filter(member -> member.name.value().equals(uri.getHost()))
                        .findFirst());
    }

    /** No agent opens a tunnel, so a member in pull mode is unreachable. */
    @Override
    public KubernetesClient open(
            String endpoint, MemberCredentials credentials, TunnelProxy proxy) {
        return client(URI.create(endpoint), "", Optional.empty());
    }

    private KubernetesClient client(URI endpoint, String token, Optional<VirtualMember> member) {
        var closed = new AtomicBoolean();
        HttpClient http =
                proxy(
                        HttpClient.class,
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "newHttpRequestBuilder" ->
                                            new StandardHttpRequest.Builder();
                                    case "sendAsync" ->
                                            member.filter(found ->
                                                            found.reachesControl()
                                                                    && found.accepts(token)
                                                                    && !closed.get())
                                                    .flatMap(found ->
                                                            exchange(
                                                                    found,
                                                                    (StandardHttpRequest)
                                                                            arguments[0]))
                                                    .map(CompletableFuture::completedFuture)
                                                    .orElseGet(() ->
                                                            CompletableFuture.failedFuture(
                                                                    new IOException(
                                                                            "connection reset")));
                                    default -> throw unsupported(method);
                                });
        return proxy(
                KubernetesClient.class,
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "getHttpClient" -> http;
                            case "getMasterUrl" -> endpoint.toURL();
                            case "genericKubernetesResources" ->
                                    informer(
                                            member.orElseThrow(),
                                            (ResourceDefinitionContext) arguments[0]);
                            case "close" -> closed.getAndSet(true);
                            default -> throw unsupported(method);
                        });
    }

    private Optional<HttpResponse<?>> exchange(VirtualMember member, StandardHttpRequest request) {
        member.recordContact();
        var changes = new ChangeCursor(member.store::state);
        ApiResponse.Buffered response =
                member.api.send(
                        request.method(),
                        request.uri(),
                        request.header("Accept"),
                        Strings.nullToEmpty(request.getContentType()),
                        Strings.nullToEmpty(request.bodyString()));
        changes.next().forEach(event -> writes.accept(member, event));
        if (member.has(VirtualMember.Fault.LOST_RESPONSES) && !request.method().equals("GET")) {
            return Optional.empty();
        }
        HttpResponse<?> received =
                proxy(
                        HttpResponse.class,
                        (_, method, _) ->
                                switch (method.getName()) {
                                    case "code" ->
                                            member.brokenPaths.contains(request.uri().getPath())
                                                    ? 500
                                                    : response.code();
                                    case "body" -> response.body();
                                    default -> throw unsupported(method);
                                });
        return Optional.of(received);
    }

    /** Reads a member's metrics-server. The daemon's reader has a thread of its own. */
    CompletableFuture<MemberUsage> readUsage(ClusterName name) {
        return members.stream()
                .filter(member -> member.name.equals(name) && member.reachesControl())
                .findFirst()
                .map(member ->
                        member.api.send(
                                "GET", URI.create("/apis/metrics.k8s.io/v1beta1/pods"), "", "", ""))
                .map(response ->
                        Document.parse(response.body()).items("items").stream()
                                .map(UsageParser::podMetrics)
                                .toList())
                .map(pods ->
                        CompletableFuture.completedFuture(
                                new MemberUsage(List.of(), pods, List.of())))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new MemberException(
                                        name,
                                        MemberException.Reason.UNREACHABLE,
                                        "connection reset")));
    }

    private Object informer(VirtualMember member, ResourceDefinitionContext context) {
        var type = new ResourceType(Strings.nullToEmpty(context.getGroup()), context.getPlural());
        var informer =
                new VirtualInformer(
                        member,
                        type,
                        new SplittableRandom(seed + (member.name + "/" + type).hashCode())
                                .nextLong());
        informers.add(informer);
        informers.sort(Comparator.comparingLong(VirtualInformer::rank));
        return proxy(MixedOperation.class, informer);
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    static AssertionError unsupported(Method method) {
        return new AssertionError("the simulation does not implement " + method);
    }

    @Override
    public Vertx vertx() {
        return IDLE_VERTX;
    }

    @Override
    public void close() {
        informers.clear();
    }
}
