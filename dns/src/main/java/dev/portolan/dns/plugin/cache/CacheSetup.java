package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code cache [TTL] [ZONES...] { success CAPACITY [TTL] [MINTTL]; denial …; prefetch AMOUNT [[DURATION] [PERCENTAGE%]]; serve_stale …; serve_stale_policy prefer_positive; servfail DURATION; disable success|denial [ZONES...]; keepttl }}.
 */
public final class CacheSetup implements PluginSetup {
    private static final int SHARDS = 256;
    private static final int DEFAULT_CAPACITY = 39 * SHARDS;
    private static final int LEAST_CAPACITY = 4 * SHARDS;
    private static final long MAX_TTL = 3600;
    private static final long MAX_DENIAL_TTL = 1800;
    private static final long MIN_TTL = 5;
    private static final Duration SERVFAIL = Duration.ofSeconds(5);
    private static final Duration MAX_SERVFAIL = Duration.ofMinutes(5);

    @Override
    public String name() {
        return "cache";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        var options = new Options();
        List<Token> zones = directive.args();
        if (!zones.isEmpty() && isNumber(zones.getFirst().text())) {
            int ttl = Words.number(zones.getFirst(), 1, Integer.MAX_VALUE);
            options.success = options.success.withMaxTtl(ttl);
            options.denial = options.denial.withMaxTtl(ttl);
            zones = zones.subList(1, zones.size());
        }
        for (Directive line : directive.block()) {
            options.read(directive, line, input);
        }
        var plugin =
                new CachePlugin(
                        options.settings(input.zonesOrBlock(zones)),
                        input.services().clock(),
                        input.services().registry(),
                        input.parts().viewName());
        return Optional.of(plugin);
    }

    /**
 * Collects the options in the directive's block, line by line.
 */
    private static final class Options {
        private CacheSettings.Kind success =
                new CacheSettings.Kind(DEFAULT_CAPACITY, MAX_TTL, MIN_TTL, List.of());
        private CacheSettings.Kind denial =
                new CacheSettings.Kind(DEFAULT_CAPACITY, MAX_DENIAL_TTL, MIN_TTL, List.of());
        private Duration servfail = SERVFAIL;
        private boolean keepTtl;
        private CacheSettings.Prefetch prefetch = CacheSettings.Prefetch.NEVER;
        private Optional<CacheSettings.Stale> stale = Optional.empty();
        private Optional<Directive> policy = Optional.empty();

        void read(Directive directive, Directive line, SetupInput input) {
            switch (line.word()) {
                case "success" -> success = kind(line, success);
                case "denial" -> denial = kind(line, denial);
                case "prefetch" -> prefetch = prefetch(line);
                case "serve_stale" -> stale = Optional.of(StaleWords.read(line, input.rules()));
                case "serve_stale_policy" -> {
                    if (policy.isPresent()) {
                        throw line.problem("serve_stale_policy can only be specified once");
                    }
                    if (!line.onlyWord().equalsIgnoreCase("prefer_positive")) {
                        throw line.problem("invalid serve_stale_policy: " + line.onlyWord());
                    }
                    policy = Optional.of(line);
                }
                case "servfail" -> servfail = servfail(line);
                case "disable" -> disable(line, input);
                case "keepttl" -> {
                    if (!line.args().isEmpty()) {
                        throw line.wrongArguments();
                    }
                    keepTtl = true;
                }
                default -> throw directive.unknown(line);
            }
        }

        private void disable(Directive line, SetupInput input) {
            if (line.args().isEmpty()) {
                throw line.wrongArguments();
            }
            List<Token> words = line.args().subList(1, line.args().size());
            List<DomainName> zones = input.zonesOrAll(words);
            switch (line.args().getFirst().text()) {
                case "success" -> success = success.disabledIn(zones);
                case "denial" -> denial = denial.disabledIn(zones);
                default -> throw line.problem("the first argument of disable must be success or denial");
            }
        }

        CacheSettings settings(List<DomainName> zones) {
            if (policy.isPresent() && stale.isEmpty()) {
                throw policy.get().problem("serve_stale_policy requires serve_stale");
            }
            CacheSettings.Stale expired = stale.orElse(CacheSettings.Stale.NEVER);
            return new CacheSettings(
                    zones,
                    success,
                    denial,
                    servfail,
                    keepTtl,
                    prefetch,
                    policy.isPresent() ? expired.preferringPositive() : expired);
        }
    }

    private static boolean isNumber(String text) {
        return text.matches("[+-]?[0-9]+");
    }

    private static CacheSettings.Kind kind(Directive line, CacheSettings.Kind before) {
        List<Token> args = line.args();
        if (args.isEmpty() || args.size() > 3) {
            throw line.wrongArguments();
        }
        int capacity =
                Math.max(LEAST_CAPACITY, Words.number(args.getFirst(), 0, Integer.MAX_VALUE));
        long max =
                args.size() > 1 ? Words.number(args.get(1), 1, Integer.MAX_VALUE) : before.maxTtl();
        long min =
                args.size() > 2 ? Words.number(args.get(2), 0, Integer.MAX_VALUE) : before.minTtl();
        return new CacheSettings.Kind(capacity, max, min, before.disabledZones());
    }

    /**
 * Parses {@code prefetch AMOUNT [[DURATION] [PERCENTAGE%]]}.
 */
    private static CacheSettings.Prefetch prefetch(Directive line) {
        List<Token> args = line.args();
        if (args.isEmpty() || args.size() > 3) {
            throw line.wrongArguments();
        }
        CacheSettings.Prefetch never = CacheSettings.Prefetch.NEVER;
        return new CacheSettings.Prefetch(
                Words.number(args.getFirst(), 0, Integer.MAX_VALUE),
                args.size() > 1 ? Words.duration(args.get(1)) : never.gap(),
                args.size() > 2 ? percentage(args.get(2)) : never.percentage());
    }

    private static int percentage(Token word) {
        String text = word.text();
        if (!text.matches("[0-9]{1,3}%")) {
            throw Words.problem(word, "\"" + text + "\" is not a percentage such as 10%");
        }
        int number = Integer.parseInt(text.substring(0, text.length() - 1));
        if (number < 10 || number > 90) {
            throw Words.problem(word, "percentage should fall in range [10, 90]: " + number);
        }
        return number;
    }

    private static Duration servfail(Directive line) {
        line.onlyWord();
        Duration duration = Words.duration(line.args().getFirst());
        if (duration.compareTo(MAX_SERVFAIL) > 0) {
            throw line.problem("caching SERVFAIL responses over 5 minutes is not permitted");
        }
        return duration;
    }
}
