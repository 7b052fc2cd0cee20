package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.zone.AnswerRules;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/**
 * Parses the cache option {@code serve_stale [DURATION [immediate [TTL [RECHECK]] | verify [TIMEOUT
 * [TTL [RECHECK]]]]]}.
 *
 * <p>An entry is served for up to DURATION after it expires, with the given TTL. {@code immediate}
 * serves it at once and refreshes it in the background; {@code verify} first waits up to TIMEOUT
 * for a refresh. RECHECK is the backoff after a failed refresh.
 */
final class ServeStaleParser {
    private static final Duration DEFAULT_MAX_STALENESS = Duration.ofHours(1);
    private static final Duration MAX_RECHECK = Duration.ofMinutes(5);
    private static final long MAX_TTL_SECONDS = 0xffff_ffffL;

    /**
     * The default TTL of stale responses in a server block with the {@code strict} directive, as
     * RFC 8767 §4 recommends. Other blocks use 0, as CoreDNS does.
     */
    private static final long STRICT_TTL_SECONDS = 30;

    private ServeStaleParser() {}

    static CacheSettings.ServeStale parse(Directive line, AnswerRules rules) {
        List<CorefileToken> args = line.args();
        Duration maxStaleness =
                line.arg(0).map(DirectiveArguments::duration).orElse(DEFAULT_MAX_STALENESS);
        boolean verify = args.size() > 1 && isVerifyMode(args.get(1));
        int ttlIndex = verify ? 3 : 2;
        line.requireArgs(0, ttlIndex + 2);
        return new CacheSettings.ServeStale(
                maxStaleness,
                verify,
                verify ? durationOrZero(args, 2) : Duration.ZERO,
                ttlIndex < args.size() || rules == AnswerRules.COREDNS
                        ? parseTtl(args, ttlIndex)
                        : STRICT_TTL_SECONDS,
                parseRecheck(args, ttlIndex + 1),
                false);
    }

    private static boolean isVerifyMode(CorefileToken token) {
        return switch (token.text().toLowerCase(Locale.ROOT)) {
            case "immediate" -> false;
            case "verify" -> true;
            default ->
                    throw token.error(
                            "invalid value for serve_stale refresh mode: "
                                    + token.text()
                                    + ": use immediate or verify");
        };
    }

    private static Duration durationOrZero(List<CorefileToken> args, int index) {
        return index < args.size() ? DirectiveArguments.duration(args.get(index)) : Duration.ZERO;
    }

    private static long parseTtl(List<CorefileToken> args, int index) {
        Duration ttl = durationOrZero(args, index);
        if (!ttl.truncatedTo(ChronoUnit.SECONDS).equals(ttl) || ttl.toSeconds() > MAX_TTL_SECONDS) {
            throw args.get(index)
                    .error("serve_stale response TTL must be a whole number of seconds below 2^32");
        }
        return ttl.toSeconds();
    }

    private static Duration parseRecheck(List<CorefileToken> args, int index) {
        Duration recheck = durationOrZero(args, index);
        if (recheck.compareTo(MAX_RECHECK) > 0) {
            throw args.get(index).error("serve_stale failure recheck cannot exceed 5 minutes");
        }
        return recheck;
    }
}
