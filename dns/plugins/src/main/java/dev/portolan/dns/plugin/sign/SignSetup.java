package dev.portolan.dns.plugin.sign;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.dnssec.SigningKey;
import dev.portolan.dns.wire.DomainName;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code sign DBFILE [ZONES...] { key file|directory KEY...;
 * directory DIR }} and registers a signing task for each zone.
 */
public final class SignSetup implements PluginSetup {
    private static final String DEFAULT_DIRECTORY = "/var/lib/coredns";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        for (Directive directive : input.directives()) {
            for (SignedZoneFile file : parseZoneFiles(directive, input)) {
                input.context().addTask(file::start);
            }
        }
        return Optional.empty();
    }

    private static List<SignedZoneFile> parseZoneFiles(Directive directive, SetupInput input) {
        List<CorefileToken> args = directive.args();
        directive.requireMinArgs(1);
        List<DomainName> zones = input.zonesOrBlock(directive.argsFrom(1));
        Path directory = input.resolvePath(DEFAULT_DIRECTORY);
        List<Directive> keyLines = new ArrayList<>();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "key" -> keyLines.add(line);
                case "directory" -> directory = input.resolvePath(line.singleArg());
                default -> throw line.unknownProperty();
            }
        }
        List<SignedZoneFile> files = new ArrayList<>();
        for (DomainName zone : zones) {
            List<SigningKey> zoneKeys =
                    keyLines.stream()
                            .flatMap(line -> readKeys(line, zone, input).stream())
                            .toList();
            if (zoneKeys.isEmpty()) {
                throw directive.error("no keys to sign " + zone + " with");
            }
            files.add(
                    new SignedZoneFile(
                            zone,
                            input.resolvePath(args.getFirst().text()),
                            directory.resolve("db." + zone.lowerCase() + "signed"),
                            zoneKeys,
                            input.services().clock(),
                            input.services().random()));
        }
        return files;
    }

    /** Reads the keys named by {@code key file KEY...} or {@code key directory DIR...}. */
    private static List<SigningKey> readKeys(Directive line, DomainName zone, SetupInput input) {
        line.requireMinArgs(2);
        List<SigningKey> keys = new ArrayList<>();
        for (CorefileToken token : line.argsFrom(1)) {
            Path path = input.resolvePath(token.text());
            try {
                switch (line.args().getFirst().text()) {
                    case "file" -> keys.add(readKey(path));
                    case "directory" -> {
                        for (Path file : findKeyFiles(path, zone)) {
                            keys.add(readKey(file));
                        }
                    }
                    default ->
                            throw line.error("expected: key file KEY... or key directory DIR...");
                }
            } catch (IOException | IllegalArgumentException e) {
                throw token.error(String.valueOf(e.getMessage()));
            }
        }
        return keys;
    }

    private static List<Path> findKeyFiles(Path directory, DomainName zone) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(directory, "K" + zone.lowerCase() + "+*.key")) {
            found.forEach(files::add);
        }
        files.sort(null);
        return files;
    }

    private static SigningKey readKey(Path file) {
        String name = file.toString().replaceFirst("\\.(key|private)$", "");
        SigningKey key = SigningKey.read(Path.of(name));
        if (!key.isKeySigningKey()) {
            throw new IllegalArgumentException(
                    "the DNSKEY in " + name + ".key is not a CSK/KSK (dnssec-keygen -f KSK)");
        }
        return key;
    }
}
