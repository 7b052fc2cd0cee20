package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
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
 * Parses the Corefile directive {@code tsig [ZONES...] { secret NAME KEY; secrets FILE; require
 * TYPE...|all|none; require_opcode OPCODE...|all|none }}.
 */
public final class TsigSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(TsigSetup.class);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Map<DomainName, byte[]> keys = new HashMap<>();
        TsigSettings.CodeSet types = TsigSettings.CodeSet.NONE;
        TsigSettings.CodeSet opcodes = TsigSettings.CodeSet.NONE;
        Directive directive = input.singleDirective();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "secret" -> {
                    line.requireArgs(2, 2);
                    addKey(keys, line, line.argValues().get(0), line.argValues().get(1));
                }
                case "secrets" -> readKeyFile(keys, line, input);
                case "require" -> types = parseCodeSet(line, text -> Type.value(text, false));
                case "require_opcode" -> opcodes = parseCodeSet(line, Opcode::value);
                default -> throw line.unknownProperty();
            }
        }
        var settings = new TsigSettings(zones, keys, types, opcodes);
        input.context().share(TsigKeys.class, new TsigKeys(keys, input.services().clock()));
        return Optional.of(new TsigPlugin(settings, input.services().clock()));
    }

    private static void readKeyFile(
            Map<DomainName, byte[]> keys, Directive line, SetupInput input) {
        String file = line.singleArg();
        try {
            TsigKeyFileParser.parse(Files.readString(input.resolvePath(file)))
                    .forEach((name, secret) -> addKey(keys, line, name, secret));
        } catch (IOException | IllegalArgumentException e) {
            throw line.error(file + ": " + e.getMessage());
        }
    }

    /**
     * Adds a key. CoreDNS accepts any text as a secret, so invalid Base64 is logged and skipped
     * instead of rejected.
     */
    private static void addKey(
            Map<DomainName, byte[]> keys, Directive line, String name, String secret) {
        try {
            keys.put(DomainName.parse(name), Base64.getDecoder().decode(secret));
        } catch (IllegalArgumentException e) {
            log.warn(
                    "event=dns-tsig-unusable-secret file={} line={} key={}",
                    line.name().file(),
                    line.name().line(),
                    name);
        }
    }

    private static TsigSettings.CodeSet parseCodeSet(Directive line, ToIntFunction<String> toCode) {
        line.requireMinArgs(1);
        Set<Integer> codes = new HashSet<>();
        for (CorefileToken token : line.args()) {
            switch (token.text().toLowerCase(Locale.ROOT)) {
                case "all" -> {
                    return TsigSettings.CodeSet.ALL;
                }
                case "none" -> {
                    return TsigSettings.CodeSet.NONE;
                }
                default -> {
                    int code = toCode.applyAsInt(token.text().toUpperCase(Locale.ROOT));
                    if (code < 0) {
                        throw token.error(
                                "unknown " + line.keyword() + " \"" + token.text() + "\"");
                    }
                    codes.add(code);
                }
            }
        }
        return new TsigSettings.CodeSet(false, codes);
    }
}
