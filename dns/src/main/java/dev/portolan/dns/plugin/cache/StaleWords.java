package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.zone.Rules;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/**
 * Parses the cache option {@code serve_stale [DURATION [immediate [TTL [RECHECK]] | verify [TIMEOUT [TTL [RECHECK]]]]]}.
 */
final class StaleWords {
    private static final Duration UP_TO = Duration.ofHours(1);
    private static final Duration MAX_RECHECK = Duration.ofMinutes(5);
    private static final long MAX_TTL = 0xffff_ffffL;

    /**
 * The default TTL of stale responses under {@code strict}, as RFC 8767 §4 recommends. CoreDNS uses 0.
 */
    private static final long STRICT_TTL = 30;

    private StaleWords() {}

    static CacheSettings.Stale read(Directive line, Rules rules) {
        List<Token> args = line.args();
        Duration upTo = args.isEmpty() ? UP_TO : Words.duration(args.getFirst());
        boolean verify = args.size() > 1 && verifies(args.get(1));
        int ttlAt = verify ? 3 : 2;
        if (args.size() > ttlAt + 2) {
            throw line.wrongArguments();
        }
        return new CacheSettings.Stale(
                upTo,
                verify,
                verify ? duration(args, 2) : Duration.ZERO,
                ttlAt < args.size() || rules == Rules.COREDNS ? ttl(args, ttlAt) : STRICT_TTL,
                recheck(args, ttlAt + 1),
                false);
    }

    private static boolean verifies(Token word) {
        return switch (word.text().toLowerCase(Locale.ROOT)) {
            case "immediate" -> false;
            case "verify" -> true;
            default ->
                    throw Words.problem(
                            word,
                            "invalid value for serve_stale refresh mode: "
                                    + word.text()
                                    + ": use immediate or verify");
        };
    }

    private static Duration duration(List<Token> args, int at) {
        return at < args.size() ? Words.duration(args.get(at)) : Duration.ZERO;
    }

    private static long ttl(List<Token> args, int at) {
        Duration ttl = duration(args, at);
        if (!ttl.truncatedTo(ChronoUnit.SECONDS).equals(ttl) || ttl.toSeconds() > MAX_TTL) {
            throw Words.problem(
                    args.get(at),
                    "serve_stale response TTL must be a whole number of seconds below 2^32");
        }
        return ttl.toSeconds();
    }

    private static Duration recheck(List<Token> args, int at) {
        Duration recheck = duration(args, at);
        if (recheck.compareTo(MAX_RECHECK) > 0) {
            throw Words.problem(
                    args.get(at), "serve_stale failure recheck cannot exceed 5 minutes");
        }
        return recheck;
    }
}
