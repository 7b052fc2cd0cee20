package dev.portolan.controller;

import static dev.portolan.controller.ScriptedReconciler.controller;
import static dev.portolan.controller.ScriptedReconciler.creationOf;
import static dev.portolan.controller.ScriptedReconciler.key;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests retries, delays and the isolation of failures, in virtual time. */
class ControllerTest {
    private static final ResourceKey WEB = key("shop", "web");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final List<String> events = new ArrayList<>();
    private final List<Long> runSeconds = new ArrayList<>();
    private VirtualTimeDriver driver;

    @Test
    void aFailingKeyBacksOffGetsOneEventAndDelaysNoOther() {
        List<String> reconciled = new ArrayList<>();
        store.write(
                List.of(
                        creationOf(key("shop", "broken")),
                        creationOf(key("shop", "unreadable")),
                        creationOf(WEB)));
        start(
                controller(
                                key -> {
                                    if (key.equals(WEB)) {
                                        reconciled.add(key.name() + " at " + driver.elapsed());
                                        return ReconcileResult.DONE;
                                    }
                                    recordRun();
                                    throw new IllegalStateException("a bug");
                                })
                        .withMaxBackoff(Duration.ofSeconds(5)));

        driver.advance(Duration.ofSeconds(20));

        assertThat(runSeconds).containsExactly(0L, 1L, 3L, 7L, 12L, 17L);
        assertThat(reconciled).containsExactly("web at PT0S");
        assertThat(events).containsExactly("unreadable SetAside", "broken SetAside");
    }

    @Test
    void aChangeRunsAKeyEarlyAndTheNewResultReplacesTheOldDelay() {
        store.write(creationOf(WEB));
        start(
                controller(_ -> {
                    recordRun();
                    return ReconcileResult.after(Duration.ofSeconds(10));
                }));
        driver.advance(Duration.ofSeconds(13));

        edit(1);
        driver.advance(Duration.ofSeconds(12));

        assertThat(runSeconds).containsExactly(0L, 10L, 13L, 23L);
    }

    @Test
    void changesWithinTheBatchDelayShareARunAndDoNotPostponeIt() {
        store.write(creationOf(WEB));
        start(
                controller(
                                _ -> {
                                    recordRun();
                                    return ReconcileResult.DONE;
                                })
                        .withBatchDelay(Duration.ofSeconds(3)));

        for (int second = 0; second < 7; second++) {
            edit(second);
            driver.advance(Duration.ofSeconds(1));
        }

        assertThat(runSeconds).containsExactly(3L, 6L);
    }

    @Test
    void aConflictRetriesTheKeyAndBlocksNoOtherWrite() {
        var secret = new ResourceKey(ResourceType.SECRETS, WEB.namespace(), "made");
        store.write(creationOf(WEB));
        start(
                controller(_ -> {
                    recordRun();
                    return runSeconds.size() == 1
                            ? ReconcileResult.write(List.of(creationOf(WEB), creationOf(secret)))
                            : ReconcileResult.DONE;
                }));

        driver.advance(Duration.ofMinutes(1));

        assertThat(store.get(secret, ReadConsistency.LOCAL)).isPresent();
        assertThat(runSeconds).containsExactly(0L, 1L);
        assertThat(events).isEmpty();
    }

    @Test
    void aWriteThatIsTooLargeGetsAnEventAndStopsNoOther() {
        var secret = new ResourceKey(ResourceType.SECRETS, WEB.namespace(), "made");
        store.write(creationOf(WEB));
        Write tooLarge = new Write.Update(WEB, Document.empty(), Optional.empty());
        var limited =
                (ResourceStore)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ResourceStore.class},
                                (_, method, arguments) -> {
                                    if (method.getName().equals("write")
                                            && (arguments[0] instanceof List<?> batch
                                                            ? batch
                                                            : List.of(arguments[0]))
                                                    .contains(tooLarge)) {
                                        throw new StoreException(
                                                StoreException.Reason.TOO_LARGE, "too large");
                                    }
                                    return method.invoke(store, arguments);
                                });
        start(
                limited,
                controller(_ -> ReconcileResult.write(List.of(tooLarge, creationOf(secret)))));

        driver.advance(Duration.ZERO);

        assertThat(store.get(secret, ReadConsistency.LOCAL)).isPresent();
        assertThat(events).containsExactly("web SetAside");
    }

    @ParameterizedTest
    @CsvSource({"UNREACHABLE, 0", "REFUSED, 5"})
    void theRetriesOfAnUnreachableMemberAreNotLoggedAtInfo(
            MemberException.Reason reason, int lines) {
        store.write(creationOf(WEB));
        start(
                controller(_ -> {
                    recordRun();
                    throw new MemberException(new ClusterName("fra"), reason, "failed");
                }));
        var logger = (Logger) LoggerFactory.getLogger(GuardedReconciler.class);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        logger.addAppender(log);
        try {
            driver.advance(Duration.ofSeconds(20));
        } finally {
            logger.detachAppender(log);
        }

        assertThat(runSeconds).hasSize(5);
        assertThat(log.list).filteredOn(line -> line.getLevel().equals(Level.INFO)).hasSize(lines);
    }

    private void start(Controller<?> controller) {
        start(store, controller);
    }

    private void start(ResourceStore target, Controller<?> controller) {
        driver =
                new VirtualTimeDriver(
                        target,
                        new Term(1),
                        (object, _, reason, _) -> events.add(object.key().name() + " " + reason),
                        List.of(controller));
    }

    private void recordRun() {
        runSeconds.add(driver.elapsed().toSeconds());
    }

    private void edit(int value) {
        store.write(
                new Write.Update(
                        WEB,
                        Document.empty().edit(root -> root.put("value", value)),
                        Optional.empty()));
    }
}
