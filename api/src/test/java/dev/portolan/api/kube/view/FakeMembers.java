package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;
import dev.portolan.model.view.MemberStream;
import dev.portolan.model.view.MemberViewPorts;
import dev.portolan.model.view.PodStreams;
import dev.portolan.model.view.ResourceMetricsSource;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Members whose objects, streams and answers a test controls. */
final class FakeMembers implements MemberObjectSource {
    /** Members that accept a request and never answer. */
    final Set<ClusterName> silent = ConcurrentHashMap.newKeySet();

    /** Members whose pages answer, but whose whole list takes for ever. */
    final Set<ClusterName> large = ConcurrentHashMap.newKeySet();

    /** The label selectors of the pages that were asked for. */
    final Set<String> selectors = ConcurrentHashMap.newKeySet();

    /** Members that refuse connections. */
    final Set<ClusterName> broken = ConcurrentHashMap.newKeySet();

    final List<PodStreams.Request> streamRequests = new CopyOnWriteArrayList<>();
    final List<EndlessStream> streams = new CopyOnWriteArrayList<>();
    final List<ResourceKey> deleted = new CopyOnWriteArrayList<>();
    final List<Document> writes = new CopyOnWriteArrayList<>();

    /** Whether writes take effect, and then time out. */
    volatile boolean losesAnswers;

    /** The status codes of the next writes, after which they succeed. */
    final Queue<Integer> refusals = new ConcurrentLinkedQueue<>();

    final AtomicInteger lists = new AtomicInteger();

    private record Watch(ClusterName member, ResourceType type, Listener listener) {}

    private final Map<String, MemberObject> objects = new ConcurrentHashMap<>();
    private final Map<String, MemberObject> copies = new ConcurrentHashMap<>();
    final List<ResourceMetricsSource.PodUsage> podUsage = new CopyOnWriteArrayList<>();
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    MemberViewPorts ports() {
        return new MemberViewPorts(
                this,
                this::open,
                _ -> new ResourceMetricsSource.MemberUsage(List.of(), podUsage, List.of()),
                (_, _, _) -> List.of());
    }

    /** Stores a pod. An empty template makes it the member's own. */
    synchronized void putPod(
            String member,
            String namespace,
            String name,
            String templateKind,
            String templateName) {
        MemberObject pod = replacePodUnnoticed(member, namespace, name, templateKind, templateName);
        watchesOf(pod.member()).forEach(watch -> watch.listener().onObject(pod));
    }

    MemberObject replacePodUnnoticed(
            String member,
            String namespace,
            String name,
            String templateKind,
            String templateName) {
        Document content =
                Document.parse(
                        """
                        {"apiVersion": "v1", "kind": "Pod", "spec": {"nodeName": "node", "containers": [{"name": "main", "image": "x"}]},
                         "metadata": {"namespace": "%s", "name": "%s", "uid": "%s", "labels": {"portolan.dev/cluster": "forged"}}}
                        """
                                .formatted(namespace, name, UUID.randomUUID()));
        var pod =
                new MemberObject(
                        new ClusterName(member),
                        content,
                        Optional.of(
                                        new WorkloadRef(
                                                "v1",
                                                templateKind,
                                                content.namespace(),
                                                templateName))
                                .filter(_ -> !templateKind.isEmpty()));
        objects.put(member + keyOf(pod), pod);
        return pod;
    }

    /** Sets the phase of a pod in the namespace default, before any watch has started. */
    void setPhase(String member, String name, String phase) {
        edit(member, name, root -> root.withObject("/status").put("phase", phase));
    }

    void edit(String member, String name, Consumer<ObjectNode> change) {
        objects.computeIfPresent(
                member + new ResourceKey(ResourceType.PODS, Namespace.of("default"), name),
                (_, pod) ->
                        new MemberObject(pod.member(), pod.content().edit(change), pod.template()));
    }

    /** Stores a CronJob's Job in the namespace default, before any watch has started. */
    void putRun(String member, String name) {
        Document content =
                Document.parse(
                        """
                        {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"namespace": "default", "name": "%s", "uid": "1"}}
                        """
                                .formatted(name));
        var template = new WorkloadRef("batch/v1", "CronJob", content.namespace(), "tick");
        var run = new MemberObject(new ClusterName(member), content, Optional.of(template));
        objects.put(member + keyOf(run), run);
    }

    void putCopy(String member, ResourceKey key, Document content) {
        var template =
                new WorkloadRef(content.apiVersion(), content.kind(), key.namespace(), key.name());
        copies.put(
                member + key,
                new MemberObject(new ClusterName(member), content, Optional.of(template)));
    }

    private Stream<Watch> watchesOf(ClusterName member) {
        return watches.stream()
                .filter(watch ->
                        watch.member().equals(member) && watch.type().equals(ResourceType.PODS));
    }

    int openWatches() {
        return watches.size();
    }

    private static ResourceKey keyOf(MemberObject object) {
        Document content = object.content();
        return new ResourceKey(
                content.kind().equals("Job") ? ResourceType.JOBS : ResourceType.PODS,
                content.namespace(),
                content.name());
    }

    /** Ignores the namespace, as a hostile member could. */
    @Override
    public void listAndWatch(
            ClusterName member, ResourceType type, Namespace namespace, Listener listener)
            throws InterruptedException {
        lists.incrementAndGet();
        failIfBroken(member);
        hangIfSilent(member);
        listener.onPage();
        new CountDownLatch(large.contains(member) ? 1 : 0).await();
        var watch = new Watch(member, type, listener);
        synchronized (this) {
            objects.values().stream()
                    .filter(object ->
                            object.member().equals(member) && type.equals(keyOf(object).type()))
                    .forEach(listener::onObject);
            listener.onListed();
            watches.add(watch);
        }
        try {
            new CountDownLatch(1).await();
        } finally {
            watches.remove(watch);
        }
    }

    /** The token is the name of the next pod, as in Kubernetes. */
    @Override
    public Page list(ClusterName member, PageRequest request) {
        failIfBroken(member);
        selectors.add(request.labelSelector());
        List<MemberObject> rest =
                objects.values().stream()
                        .filter(pod ->
                                pod.member().equals(member)
                                        && pod.content().name().compareTo(request.after()) >= 0)
                        .sorted(Comparator.comparing(pod -> pod.content().name()))
                        .toList();
        return rest.size() > request.limit()
                ? new Page(
                        rest.subList(0, request.limit()),
                        rest.get(request.limit()).content().name())
                : new Page(rest, "");
    }

    private void failIfBroken(ClusterName member) {
        if (broken.contains(member)) {
            throw MemberException.unreachable(member, "connection refused");
        }
    }

    private void hangIfSilent(ClusterName member) throws InterruptedException {
        new CountDownLatch(silent.contains(member) ? 1 : 0).await();
    }

    @Override
    public Optional<MemberObject> get(ClusterName member, ResourceKey key) {
        return Optional.ofNullable(
                objects.getOrDefault(member.value() + key, copies.get(member.value() + key)));
    }

    @Override
    public void delete(ClusterName member, ResourceKey key, Document options) {
        deleted.add(key);
        loseAnswerIfAsked();
    }

    @Override
    public Reply evict(ClusterName member, ResourceKey pod, Document eviction) {
        return answer(eviction);
    }

    @Override
    public Reply patch(
            ClusterName member,
            ResourceKey key,
            String subresource,
            Document patch,
            boolean dryRun) {
        return answer(patch);
    }

    private Reply answer(Document write) {
        writes.add(write);
        loseAnswerIfAsked();
        return new Reply(refusals.isEmpty() ? 200 : refusals.remove(), write);
    }

    private void loseAnswerIfAsked() {
        if (losesAnswers) {
            throw MemberException.unreachable(new ClusterName("alpha"), "timed out");
        }
    }

    private MemberStream open(PodStreams.Request request) {
        streamRequests.add(request);
        var stream = new EndlessStream(request.query().containsKey("follow") ? 0 : 64 * 1024);
        streams.add(stream);
        return stream;
    }

    /** A stream that yields chunks of one size until it is closed. Size 0 makes it idle. */
    static final class EndlessStream implements MemberStream {
        final AtomicLong bytesRead = new AtomicLong();
        final CountDownLatch closed = new CountDownLatch(1);
        private final int chunkBytes;

        EndlessStream(int chunkBytes) {
            this.chunkBytes = chunkBytes;
        }

        @Override
        public int status() {
            return 200;
        }

        @Override
        public List<String> header(String name) {
            return List.of();
        }

        @Override
        public Optional<byte[]> read(Duration timeout) throws InterruptedException {
            bytesRead.addAndGet(chunkBytes);
            return closed.await(chunkBytes == 0 ? 100 : 0, TimeUnit.MILLISECONDS)
                    ? Optional.empty()
                    : Optional.of(new byte[chunkBytes]);
        }

        @Override
        public CompletionStage<Void> write(byte[] bytes) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }
}
