package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.DnsTransport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** The violations that a fuzzing round found, with the packets that caused them. Thread-safe. */
final class FuzzFindings {
    private static final Logger log = LoggerFactory.getLogger(FuzzFindings.class);

    /** Further findings are dropped, since the first few are enough for debugging. */
    private static final int MAX_FINDINGS = 10;

    private static final int MAX_DUMPED_BYTES = 2048;

    private final List<String> findings = new ArrayList<>();

    /** Records a finding and logs it immediately, in case the server hangs later. */
    synchronized void add(String finding) {
        if (findings.size() < MAX_FINDINGS) {
            log.error("event=chaos-dns-found {}", finding);
            findings.add(finding);
        }
    }

    synchronized List<String> all() {
        return List.copyOf(findings);
    }

    static String describe(String violation, DnsTransport transport, byte[] packet) {
        byte[] dumped = Arrays.copyOf(packet, Math.min(packet.length, MAX_DUMPED_BYTES));
        return "%s; %s, %d bytes: %s"
                .formatted(violation, transport, packet.length, HexFormat.of().formatHex(dumped));
    }
}
