package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.Transport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * The violations that a fuzzing round found, with the packets that caused them. Thread-safe.
 */
final class Findings {
    private static final Logger log = LoggerFactory.getLogger(Findings.class);

    /**
 * Further findings are dropped, since the first few are enough for debugging.
 */
    private static final int KEPT = 10;

    private static final int SHOWN = 2048;

    private final List<String> kept = new ArrayList<>();

    /**
 * Records a finding and logs it immediately, in case the server hangs later.
 */
    synchronized void add(String finding) {
        if (kept.size() < KEPT) {
            log.error("event=chaos.dns.found {}", finding);
            kept.add(finding);
        }
    }

    synchronized List<String> all() {
        return List.copyOf(kept);
    }

    static String describe(String what, Transport transport, byte[] packet) {
        byte[] shown = Arrays.copyOf(packet, Math.min(packet.length, SHOWN));
        return "%s; %s, %d bytes: %s"
                .formatted(what, transport, packet.length, HexFormat.of().formatHex(shown));
    }
}
