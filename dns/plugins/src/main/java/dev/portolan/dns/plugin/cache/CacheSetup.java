package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code cache [TTL] [ZONES...] { success CAPACITY [TTL] [MINTTL];
 * denial …; prefetch AMOUNT [[DURATION] [PERCENTAGE%]]; serve_stale …; serve_stale_policy
 * prefer_positive; servfail DURATION; disable success|denial [ZONES...]; keepttl }}.
 */
public final class CacheSetup implements PluginSetup {
    /** The number of shards in each cache. The capacities below count entries over all shards. */
    private static final int SHARDS = 256;

    private static final int DEFAULT_CAPACITY = 39 * SHARDS;
    private static final int MIN_CAPACITY = 4 * SHARDS;
    private static final long DEFAULT_MAX_TTL_SECONDS = 3600;
    private static final long DEFAULT_MAX_DENIAL_TTL_SECONDS = 1800;
    private static final long DEFAULT_MIN_TTL_SECONDS = 5;
    private static final Duration DEFAULT_SERVFAIL_TTL = Duration.ofSeconds(5);
    private static final Duration MAX_SERVFAIL_TTL = Duration.ofMinutes(5);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        var options = new OptionsParser();
        List<CorefileToken> zones = directive.args();
        if (!zones.isEmpty() && isNumber(zones.getFirst().text())) {
            int ttl = DirectiveArguments.integer(zones.getFirst(), 1, Integer.MAX_VALUE);
            options.success = options.success.withMaxTtl(ttl);
            options.denial = options.denial.withMaxTtl(ttl);
            zones = zones.subList(1, zones.size());
        }
        for (Directive line : directive.block()) {
            options.parseLine(line, input);
        }
        var plugin =
                new CachePlugin(
                        options.settings(input.zonesOrBlock(zones)),
                        input.services(),
                        input.context().viewName());
        return Optional.of(plugin);
    }

    /** Collects the options in the directive's block, line by line. */
    private static final class OptionsParser {
        private CacheSettings.Retention success =
                new CacheSettings.Retention(
                        DEFAULT_CAPACITY,
                        DEFAULT_MAX_TTL_SECONDS,
                        DEFAULT_MIN_TTL_SECONDS,
                        List.of());
        private CacheSettings.Retention denial =
                new CacheSettings.Retention(
                        DEFAULT_CAPACITY,
                        DEFAULT_MAX_DENIAL_TTL_SECONDS,
                        DEFAULT_MIN_TTL_SECONDS,
                        List.of());
        private Duration servfailTtl = DEFAULT_SERVFAIL_TTL;
        private boolean keepTtl;
        private CacheSettings.Prefetch prefetch = CacheSettings.Prefetch.DISABLED;
        private Optional<CacheSettings.ServeStale> stale = Optional.empty();
        private Optional<Directive> stalePolicyLine = Optional.empty();

        /**
         * Parses one option. {@code success} and {@code denial} limit the positive and the negative
         * cache. {@code prefer_positive} lets a stale answer win over a newer negative response.
         * {@code keepttl} serves the original TTL instead of the remaining one.
         */
        void parseLine(Directive line, SetupInput input) {
            switch (line.keyword()) {
                case "success" -> success = parseRetention(line, success);
                case "denial" -> denial = parseRetention(line, denial);
                case "prefetch" -> prefetch = parsePrefetch(line);
                case "serve_stale" ->
                        stale = Optional.of(ServeStaleParser.parse(line, input.rules()));
                case "serve_stale_policy" -> {
                    if (stalePolicyLine.isPresent()) {
                        throw line.error("serve_stale_policy can only be specified once");
                    }
                    if (!line.singleArg().equalsIgnoreCase("prefer_positive")) {
                        throw line.error("invalid serve_stale_policy: " + line.singleArg());
                    }
                    stalePolicyLine = Optional.of(line);
                }
                case "servfail" -> servfailTtl = parseServfailTtl(line);
                case "disable" -> disable(line, input);
                case "keepttl" -> keepTtl = DirectiveArguments.flag(line);
                default -> throw line.unknownProperty();
            }
        }

        private void disable(Directive line, SetupInput input) {
            line.requireMinArgs(1);
            List<DomainName> zones = input.zonesOrAll(line.argsFrom(1));
            switch (line.args().getFirst().text()) {
                case "success" -> success = success.disabledIn(zones);
                case "denial" -> denial = denial.disabledIn(zones);
                default ->
                        throw line.error("the first argument of disable must be success or denial");
            }
        }

        CacheSettings settings(List<DomainName> zones) {
            if (stalePolicyLine.isPresent() && stale.isEmpty()) {
                throw stalePolicyLine.get().error("serve_stale_policy requires serve_stale");
            }
            CacheSettings.ServeStale serveStale = stale.orElse(CacheSettings.ServeStale.DISABLED);
            return new CacheSettings(
                    zones,
                    success,
                    denial,
                    servfailTtl,
                    keepTtl,
                    prefetch,
                    stalePolicyLine.isPresent() ? serveStale.preferringPositive() : serveStale);
        }
    }

    private static boolean isNumber(String text) {
        return text.matches("[+-]?[0-9]+");
    }

    private static CacheSettings.Retention parseRetention(
            Directive line, CacheSettings.Retention defaults) {
        List<CorefileToken> args = line.args();
        line.requireArgs(1, 3);
        int capacity =
                Math.max(
                        MIN_CAPACITY,
                        DirectiveArguments.integer(args.getFirst(), 0, Integer.MAX_VALUE));
        long max =
                args.size() > 1
                        ? DirectiveArguments.integer(args.get(1), 1, Integer.MAX_VALUE)
                        : defaults.maxTtlSeconds();
        long min =
                args.size() > 2
                        ? DirectiveArguments.integer(args.get(2), 0, Integer.MAX_VALUE)
                        : defaults.minTtlSeconds();
        return new CacheSettings.Retention(capacity, max, min, defaults.disabledZones());
    }

    /**
     * Parses {@code prefetch AMOUNT [[DURATION] [PERCENTAGE%]]}. An entry with AMOUNT hits, at most
     * DURATION apart, is refreshed when PERCENTAGE of its TTL remains.
     */
    private static CacheSettings.Prefetch parsePrefetch(Directive line) {
        List<CorefileToken> args = line.args();
        line.requireArgs(1, 3);
        CacheSettings.Prefetch defaults = CacheSettings.Prefetch.DISABLED;
        return new CacheSettings.Prefetch(
                DirectiveArguments.integer(args.getFirst(), 0, Integer.MAX_VALUE),
                args.size() > 1 ? DirectiveArguments.duration(args.get(1)) : defaults.maxGap(),
                args.size() > 2 ? parsePercentage(args.get(2)) : defaults.percentage());
    }

    private static int parsePercentage(CorefileToken token) {
        String text = token.text();
        if (!text.matches("[0-9]{1,3}%")) {
            throw token.error("\"" + text + "\" is not a percentage such as 10%");
        }
        int number = Integer.parseInt(text.substring(0, text.length() - 1));
        if (number < 10 || number > 90) {
            throw token.error("percentage should fall in range [10, 90]: " + number);
        }
        return number;
    }

    private static Duration parseServfailTtl(Directive line) {
        Duration duration = DirectiveArguments.duration(line);
        if (duration.compareTo(MAX_SERVFAIL_TTL) > 0) {
            throw line.error("caching SERVFAIL responses over 5 minutes is not permitted");
        }
        return duration;
    }
}
