package dev.portolan.dns.plugin.transfer;

import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends NOTIFY messages to secondaries when a zone changes (RFC 1996). Each pair of zone and
 * secondary has at most one NOTIFY in flight, on its own thread. Changes that arrive in the
 * meantime are coalesced.
 */
final class NotifySender {
    private static final Logger log = LoggerFactory.getLogger(NotifySender.class);
    private static final int MAX_ATTEMPTS = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);

    private final List<TransferRule> rules;

    /** Counts changes per target. An entry exists only while a thread is notifying that target. */
    private final Map<Target, Integer> pendingChanges = new ConcurrentHashMap<>();

    /** A zone and one of its secondaries. */
    private record Target(DomainName zone, InetSocketAddress server) {}

    NotifySender(List<TransferRule> rules) {
        this.rules = List.copyOf(rules);
    }

    void onZoneChanged(DomainName zone) {
        Optional<TransferRule> rule = TransferPlugin.findRule(rules, zone);
        if (rule.isPresent()) {
            for (InetSocketAddress server : rule.get().notifyTargets()) {
                var target = new Target(zone, server);
                if (pendingChanges.merge(target, 1, Integer::sum) == 1) {
                    Thread.ofVirtual()
                            .name("dns-notify")
                            .start(() -> notifyUntilCurrent(target, rule.get()));
                }
            }
        }
    }

    private void notifyUntilCurrent(Target target, TransferRule rule) {
        int covered;
        do {
            covered = pendingChanges.getOrDefault(target, 0);
            notifyWithRetries(target, rule);
        } while (!pendingChanges.remove(target, covered));
    }

    /** Retries with exponential backoff, because the secondary may still be starting. */
    private static void notifyWithRetries(Target target, TransferRule rule) {
        String lastError = "";
        Duration backoff = INITIAL_BACKOFF;
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            try {
                int code = send(target, rule).getRcode();
                if (code == Rcode.NOERROR) {
                    log.debug(
                            "event=dns-notify-sent zone={} server={}",
                            target.zone(),
                            target.server());
                    return;
                }
                lastError = Rcode.string(code);
            } catch (IOException e) {
                lastError = e.toString();
            }
            if (attempt < MAX_ATTEMPTS) {
                try {
                    Thread.sleep(backoff);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
                backoff = backoff.multipliedBy(2);
            }
        }
        log.warn(
                "event=dns-notify-failed zone={} server={} detail={}",
                target.zone(),
                target.server(),
                lastError);
    }

    private static Message send(Target target, TransferRule rule) throws IOException {
        var resolver = new SimpleResolver(target.server());
        resolver.setTimeout(TIMEOUT);
        rule.key().ifPresent(resolver::setTSIGKey);
        rule.notifySource()
                .filter(source -> source.getClass() == target.server().getAddress().getClass())
                .ifPresent(source -> resolver.setLocalAddress(new InetSocketAddress(source, 0)));
        return resolver.send(notifyMessage(target.zone()));
    }

    private static Message notifyMessage(DomainName zone) {
        Message message = Message.newQuery(Record.newRecord(zone.toName(), Type.SOA, DClass.IN));
        message.getHeader().setOpcode(Opcode.NOTIFY);
        message.getHeader().unsetFlag(Flags.RD);
        message.getHeader().setFlag(Flags.AA);
        return message;
    }
}
