package dev.portolan.dns.plugin.errors;

import com.google.re2j.Pattern;

import org.slf4j.Logger;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the errors that match a pattern and logs one summary line per period. Thread-safe. */
final class ErrorConsolidator {
    private final Rule rule;
    private final Logger log;
    private final DelayedExecutor executor;
    private final AtomicInteger count = new AtomicInteger();

    /**
     * One {@code consolidate} option.
     *
     * @param periodText the period as written in the Corefile, for the summary line
     * @param duration the parsed period
     * @param pattern a regular expression matched anywhere in the error message
     * @param showFirst whether to log the first error of each period immediately and in full
     */
    record Rule(
            String periodText,
            Duration duration,
            Pattern pattern,
            Level level,
            boolean showFirst) {}

    /** Runs a task on another thread after a delay. */
    @FunctionalInterface
    interface DelayedExecutor {
        void schedule(Duration delay, Runnable task);
    }

    ErrorConsolidator(Rule rule, Logger log, DelayedExecutor executor) {
        this.rule = rule;
        this.log = log;
        this.executor = executor;
    }

    /**
     * Counts an error if it matches the pattern, and returns whether it did. The first match starts
     * a period.
     */
    boolean tryConsolidate(String error, String logLine) {
        if (!rule.pattern().matcher(error).find()) {
            return false;
        }
        if (count.getAndIncrement() == 0) {
            executor.schedule(rule.duration(), this::flush);
            if (rule.showFirst()) {
                log.atLevel(rule.level()).log(logLine);
            }
        }
        return true;
    }

    /** Resets the count and logs the summary, unless no error was suppressed. */
    void flush() {
        int errorCount = count.getAndSet(0);
        if (errorCount > (rule.showFirst() ? 1 : 0)) {
            log.atLevel(rule.level())
                    .log(
                            "plugin/errors: {} errors like '{}' occurred in last {}",
                            errorCount,
                            rule.pattern(),
                            rule.periodText());
        }
    }
}
