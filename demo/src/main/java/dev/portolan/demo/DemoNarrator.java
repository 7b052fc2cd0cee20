package dev.portolan.demo;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;

/** The demo's terminal output: headings, timestamped steps and indented details. Thread-safe. */
final class DemoNarrator {
    private final PrintWriter out;
    private final InstantSource clock;
    private final Instant start;

    DemoNarrator(PrintWriter out, InstantSource clock) {
        this.out = out;
        this.clock = clock;
        this.start = clock.instant();
    }

    /** Prints a line prefixed with the seconds since the demo started. */
    void printStep(String text) {
        synchronized (out) {
            out.printf(Locale.ROOT, "%7.2fs  %s%n", elapsedSeconds(), text);
            out.flush();
        }
    }

    /** Prints text without a timestamp, indented under the previous step. */
    void printDetail(String text) {
        synchronized (out) {
            text.lines().forEach(line -> out.println("          " + line));
            out.flush();
        }
    }

    void printHeading(String title) {
        synchronized (out) {
            out.printf("%n== %s%n", title);
            out.flush();
        }
    }

    double elapsedSeconds() {
        return Duration.between(start, clock.instant()).toMillis() / 1000.0;
    }
}
