package dev.portolan.dns.plugin.errors;

import com.google.re2j.Pattern;

import org.slf4j.Logger;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the errors that match a pattern and logs one summary line per period. Thread-safe.
 */
final class Consolidation {
    private final Rule rule;
    private final Logger log;
    private final Later later;
    private final AtomicInteger count = new AtomicInteger();

    /**
 * One {@code consolidate} option.
 * @param period the period as written in the Corefile, for the summary line
 * @param length the parsed period
 * @param pattern a regular expression matched anywhere in the error message
 * @param showsFirst whether to log the first error of each period immediately and in full
 */
    record Rule(String period, Duration length, Pattern pattern, Level level, boolean showsFirst) {}

    /**
 * Runs a task on another thread after a delay.
 */
    @FunctionalInterface
    interface Later {
        void run(Duration delay, Runnable task);
    }

    Consolidation(Rule rule, Logger log, Later later) {
        this.rule = rule;
        this.log = log;
        this.later = later;
    }

    /**
 * Counts an error if it matches the pattern, and returns whether it did. The first match starts a period.
 */
    boolean take(String error, String line) {
        if (!rule.pattern().matcher(error).find()) {
            return false;
        }
        if (count.getAndIncrement() == 0) {
            later.run(rule.length(), this::tell);
            if (rule.showsFirst()) {
                log.atLevel(rule.level()).log(line);
            }
        }
        return true;
    }

    /**
 * Resets the count and logs the summary, unless no error was suppressed.
 */
    void tell() {
        int times = count.getAndSet(0);
        if (times > (rule.showsFirst() ? 1 : 0)) {
            log.atLevel(rule.level())
                    .log(
                            "plugin/errors: {} errors like '{}' occurred in last {}",
                            times,
                            rule.pattern(),
                            rule.period());
        }
    }
}
