package dev.portolan.dns.plugin.errors;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import com.google.re2j.Pattern;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class ErrorConsolidatorTest {
    private final Logger log = new LoggerContext().getLogger("errors");
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final List<Runnable> scheduledTasks = new ArrayList<>();

    @BeforeEach
    void captureLog() {
        appender.start();
        log.addAppender(appender);
    }

    @Test
    void summarizesMatchingErrorsInOneLine() {
        ErrorsPlugin errors = newPlugin(false);
        reportError(errors, "read: i/o timeout");
        reportError(errors, "write: i/o timeout");
        reportError(errors, "no route to host");
        assertThat(loggedLines())
                .containsExactly("ERROR plugin/errors: 2 example.org. A: no route to host");

        scheduledTasks.forEach(Runnable::run);
        assertThat(loggedLines())
                .last()
                .isEqualTo("WARN plugin/errors: 2 errors like 'timeout$' occurred in last 5m");

        reportError(errors, "read: i/o timeout");
        assertThat(scheduledTasks).hasSize(2);
    }

    @Test
    void showFirstLogsSingleErrorImmediatelyWithoutSummary() {
        ErrorsPlugin errors = newPlugin(true);
        reportError(errors, "read: i/o timeout");
        assertThat(loggedLines())
                .containsExactly("WARN plugin/errors: 2 example.org. A: read: i/o timeout");

        errors.flush();
        assertThat(loggedLines()).hasSize(1);
    }

    private ErrorsPlugin newPlugin(boolean showFirst) {
        var rule =
                new ErrorConsolidator.Rule(
                        "5m",
                        Duration.ofMinutes(5),
                        Pattern.compile("timeout$"),
                        Level.WARN,
                        showFirst);
        return new ErrorsPlugin(
                List.of(
                        new ErrorConsolidator(
                                rule, log, (delay, task) -> scheduledTasks.add(task))),
                log);
    }

    private static void reportError(ErrorsPlugin errors, String error) {
        Query query = Query.of(DomainName.parse("Example.org."), RecordType.A);
        errors.observe(
                new DnsExchange(
                        DnsTestRequests.of(query),
                        Reply.failure(ResponseCode.SERVFAIL, "forward", error),
                        30,
                        30,
                        1));
    }

    private List<String> loggedLines() {
        return appender.list.stream()
                .map(event -> event.getLevel() + " " + event.getFormattedMessage())
                .toList();
    }
}
