package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Parses the Corefile directive {@code tsig [ZONES...] { secret NAME KEY; secrets FILE; require TYPE...|all|none; require_opcode OPCODE...|all|none }}.
 */
public final class TsigSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(TsigSetup.class);

    @Override
    public String name() {
        return "tsig";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Map<DomainName, byte[]> keys = new HashMap<>();
        TsigSettings.Required types = TsigSettings.Required.NONE;
        TsigSettings.Required opcodes = TsigSettings.Required.NONE;
        List<DomainName> zones = List.of();
        for (Directive directive : input.directives()) {
            zones = input.zonesOrBlock(directive.args());
            for (Directive line : directive.block()) {
                switch (line.word()) {
                    case "secret" -> {
                        if (line.args().size() != 2) {
                            throw line.wrongArguments();
                        }
                        add(keys, line, line.words().get(0), line.words().get(1));
                    }
                    case "secrets" -> readFile(keys, line, input);
                    case "require" -> types = required(line, text -> Type.value(text, false));
                    case "require_opcode" -> opcodes = required(line, Opcode::value);
                    default -> throw directive.unknown(line);
                }
            }
        }
        var settings = new TsigSettings(zones, keys, types, opcodes);
        input.parts().offer(TsigKeys.class, new TsigKeys(keys, input.services().clock()));
        return Optional.of(new TsigPlugin(settings, input.services().clock()));
    }

    private static void readFile(Map<DomainName, byte[]> keys, Directive line, SetupInput input) {
        String file = line.onlyWord();
        try {
            KeyFile.read(Files.readString(input.path(file)))
                    .forEach((name, secret) -> add(keys, line, name, secret));
        } catch (IOException | IllegalArgumentException e) {
            throw line.problem(file + ": " + e.getMessage());
        }
    }

    /**
 * Adds a key. CoreDNS accepts any text as a secret, so invalid Base64 is logged and skipped instead of rejected.
 */
    private static void add(
            Map<DomainName, byte[]> keys, Directive line, String name, String secret) {
        try {
            keys.put(DomainName.parse(name), Base64.getDecoder().decode(secret));
        } catch (IllegalArgumentException e) {
            log.warn(
                    "event=dns.tsig.unusable-secret file={} line={} key={}",
                    line.name().file(),
                    line.name().line(),
                    name);
        }
    }

    private static TsigSettings.Required required(Directive line, ToIntFunction<String> numbers) {
        if (line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        Set<Integer> some = new HashSet<>();
        for (Token word : line.args()) {
            switch (word.text().toLowerCase(Locale.ROOT)) {
                case "all" -> {
                    return TsigSettings.Required.ALL;
                }
                case "none" -> {
                    return TsigSettings.Required.NONE;
                }
                default -> {
                    int number = numbers.applyAsInt(word.text().toUpperCase(Locale.ROOT));
                    if (number < 0) {
                        throw Words.problem(
                                word, "unknown " + line.word() + " \"" + word.text() + "\"");
                    }
                    some.add(number);
                }
            }
        }
        return new TsigSettings.Required(false, some);
    }
}
