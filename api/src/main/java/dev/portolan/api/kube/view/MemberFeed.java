package dev.portolan.api.kube.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The thread that copies one member's part of a collection into a {@link ViewCache}. It retries
 * until it is stopped. The objects of a lost member stay in the cache, because they probably still
 * exist.
 */
final class MemberFeed {
    private static final Logger LOG = LoggerFactory.getLogger(MemberFeed.class);
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);
    private static final int MAX_FIRST_ATTEMPTS = 3;

    /** The time after its start during which requests wait for a feed's first page. */
    private static final Duration FIRST_PAGE_TIMEOUT = Duration.ofSeconds(5);

    /** The same for the rest of its first list. It is below the CLI's timeout of 15 seconds. */
    private static final Duration FIRST_LIST_TIMEOUT = Duration.ofSeconds(8);

    /**
     * Listed objects reach watchers in batches, because a watcher's queue is bounded by their
     * number.
     */
    private static final long BATCH_BYTES = 256 * 1024;

    /** The reason why the cache may lack objects of a member. */
    enum Gap {
        NO_ANSWER,
        LISTING,
        TOO_LARGE
    }

    record Problem(Gap gap, String message) {}

    private final ClusterName member;
    private final ViewCaches.Scope scope;
    private final ViewCache cache;
    private final MemberObjectSource source;
    private final ViewPresenter presenter;

    private final Thread thread;
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private final long startNanos = System.nanoTime();

    /** Empty while the cache has all objects of the member. */
    private volatile Optional<Problem> problem;

    /**
     * The attempts at a first list that may still make requests fail. A member whose list keeps
     * breaking then counts as down, so that it cannot block every namespace. Owned by the feed's
     * thread.
     */
    private int firstAttemptsLeft = MAX_FIRST_ATTEMPTS;

    private volatile boolean stopped;

    MemberFeed(
            ClusterName member,
            ViewCaches.Scope scope,
            ViewCache cache,
            MemberObjectSource source,
            ViewPresenter presenter) {
        this.member = member;
        this.scope = scope;
        this.cache = cache;
        this.source = source;
        this.presenter = presenter;

        this.problem =
                Optional.of(
                        new Problem(Gap.NO_ANSWER, "member " + member + " has not answered yet"));
        this.thread = Thread.ofVirtual().name("view-" + member).unstarted(this::run);
    }

    MemberFeed start() {
        thread.start();
        return this;
    }

    /** Stops the feed, which then removes the member's objects. */
    void stop() {
        stopped = true;
        thread.interrupt();
    }

    /** Waits until the first list has ended or failed, or is overdue. */
    void awaitFirstList() throws InterruptedException {
        awaitUntil(FIRST_PAGE_TIMEOUT);
        if (gap() == Gap.LISTING) {
            awaitUntil(FIRST_LIST_TIMEOUT);
        }
    }

    private void awaitUntil(Duration sinceStart) throws InterruptedException {
        var _ =
                firstAttempt.await(
                        startNanos + sinceStart.toNanos() - System.nanoTime(),
                        TimeUnit.NANOSECONDS);
    }

    private void onFailure(String message) {
        boolean isSpent = gap() == Gap.LISTING && --firstAttemptsLeft == 0;
        report(isSpent ? Gap.NO_ANSWER : gap(), message);
    }

    private Gap gap() {
        return problem.map(Problem::gap).orElse(Gap.NO_ANSWER);
    }

    /** Returns the reason why the member's objects may be missing or out of date. */
    Optional<Problem> problem() {
        return problem;
    }

    private void report(Gap gap, String message) {
        problem = Optional.of(new Problem(gap, message));
    }

    private void run() {
        Duration backoff = MIN_BACKOFF;
        try {
            while (!stopped) {
                backoff =
                        follow()
                                ? MIN_BACKOFF
                                : Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
                Thread.sleep(backoff);
            }
        } catch (InterruptedException e) {
            LOG.debug("event=view-feed-stopped member={} type={}", member, scope.type());
        } finally {
            firstAttempt.countDown();
            cache.retain(member, Set.of());
        }
    }

    /** Runs one list and its watch, and returns true if the list succeeded. */
    private boolean follow() throws InterruptedException {
        var pass = new Pass();
        try {
            source.listAndWatch(member, scope.type(), scope.namespace(), pass);
        } catch (MemberException e) {
            onFailure("member " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("event=view-feed-failed member={} type={}", member, scope.type(), e);
            onFailure("member " + member + " sent an invalid object");
        }
        firstAttempt.countDown();
        return pass.isListed;
    }

    /** One list, and the changes after it. */
    private final class Pass implements MemberObjectSource.Listener {
        private final Set<ResourceKey> listed = new HashSet<>();
        private final List<ViewCache.Presented> batch = new ArrayList<>();
        private long batchBytes;
        private boolean isListed;
        private boolean isTruncated;

        @Override
        public void onPage() {
            if (firstAttemptsLeft > 0 && gap() == Gap.NO_ANSWER) {
                report(Gap.LISTING, "member " + member + " is still being listed");
            }
        }

        @Override
        public void onObject(MemberObject object) {
            var key =
                    new ResourceKey(
                            scope.type(), object.content().namespace(), object.content().name());
            // A hostile member must not put objects into a namespace that the caller may not read.
            if (!scope.namespace().isNone() && !scope.namespace().equals(key.namespace())) {
                return;
            }
            if (!presenter.isShown(scope.type(), object)) {
                cache.remove(member, key);
                return;
            }
            Document content = Document.packed(presenter.present(object).toBytes());
            batch.add(new ViewCache.Presented(presenter.originOf(key, object), content));
            batchBytes += content.memoryBytes();
            if (isListed || batchBytes > BATCH_BYTES) {
                flush();
            }
        }

        @Override
        public void onListed() {
            flush();
            cache.retain(member, listed);
            listed.clear();
            isListed = true;
            firstAttemptsLeft = 0;
            if (!isTruncated) {
                problem = Optional.empty();
            }
            firstAttempt.countDown();
        }

        @Override
        public void onDeleted(ResourceKey key) {
            cache.remove(member, key);
        }

        private void flush() {
            if (!cache.put(batch)) {
                isTruncated = true;
                report(
                        Gap.TOO_LARGE,
                        "the objects of member "
                                + member
                                + " exceed the control node's memory for this list");
            }
            if (!isListed) {
                batch.stream()
                        .map(object -> object.origin().key())
                        .filter(key -> cache.find(QualifiedNames.qualify(key, member)).isPresent())
                        .forEach(listed::add);
            }
            batch.clear();
            batchBytes = 0;
        }
    }
}
