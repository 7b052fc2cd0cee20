package dev.portolan.dns.plugin.transfer;

import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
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
 * Sends NOTIFY messages to secondaries when a zone changes (RFC 1996). Each pair of zone and secondary has at most one NOTIFY in flight, on its own thread. Changes that arrive in the meantime are coalesced.
 */
final class Notifier {
    private static final Logger log = LoggerFactory.getLogger(Notifier.class);
    private static final int ATTEMPTS = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    private final List<TransferRule> rules;

    /**
 * Counts changes per target. An entry exists only while a thread is notifying that target.
 */
    private final Map<Word, Integer> untold = new ConcurrentHashMap<>();

    /**
 * A zone and one of its secondaries.
 */
    private record Word(DomainName zone, InetSocketAddress server) {}

    Notifier(List<TransferRule> rules) {
        this.rules = List.copyOf(rules);
    }

    void changed(DomainName zone) {
        Optional<TransferRule> rule = TransferPlugin.rule(rules, zone);
        if (rule.isPresent()) {
            for (InetSocketAddress server : rule.get().notified()) {
                var word = new Word(zone, server);
                if (untold.merge(word, 1, Integer::sum) == 1) {
                    Thread.ofVirtual().name("dns-notify").start(() -> tellAll(word, rule.get()));
                }
            }
        }
    }

    private void tellAll(Word word, TransferRule rule) {
        int told;
        do {
            told = untold.getOrDefault(word, 0);
            tell(word, rule);
        } while (!untold.remove(word, told));
    }

    /**
 * Retries with exponential backoff, because the secondary may still be starting.
 */
    private static void tell(Word word, TransferRule rule) {
        String problem = "";
        Duration pause = FIRST_PAUSE;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                int code = send(word, rule).getRcode();
                if (code == Rcode.NOERROR) {
                    log.debug(
                            "event=dns.notify.sent zone={} server={}", word.zone(), word.server());
                    return;
                }
                problem = Rcode.string(code);
            } catch (IOException e) {
                problem = e.toString();
            }
            if (attempt < ATTEMPTS) {
                try {
                    Thread.sleep(pause);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
                pause = pause.multipliedBy(2);
            }
        }
        log.warn(
                "event=dns.notify.failed zone={} server={} detail={}",
                word.zone(),
                word.server(),
                problem);
    }

    private static Message send(Word word, TransferRule rule) throws IOException {
        var resolver = new SimpleResolver(word.server());
        resolver.setTimeout(TIMEOUT);
        rule.key().ifPresent(resolver::setTSIGKey);
        rule.from()
                .filter(from -> from.getClass() == word.server().getAddress().getClass())
                .ifPresent(from -> resolver.setLocalAddress(new InetSocketAddress(from, 0)));
        return resolver.send(message(word.zone()));
    }

    private static Message message(DomainName zone) throws IOException {
        Message message =
                Message.newQuery(Record.newRecord(new Name(zone.toWire()), Type.SOA, DClass.IN));
        message.getHeader().setOpcode(Opcode.NOTIFY);
        message.getHeader().unsetFlag(Flags.RD);
        message.getHeader().setFlag(Flags.AA);
        return message;
    }
}
