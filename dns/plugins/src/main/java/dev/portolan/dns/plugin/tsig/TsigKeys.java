package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import org.xbill.DNS.Name;
import org.xbill.DNS.TSIG;

import java.io.IOException;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import javax.crypto.spec.SecretKeySpec;

/**
 * The TSIG keys of a server block, used to verify queries and to sign the requests that plugins
 * send.
 *
 * @param secrets the secrets by key name
 */
public record TsigKeys(Map<DomainName, byte[]> secrets, InstantSource clock) {
    private static final String DEFAULT_ALGORITHM = "hmac-sha256";
    private static final byte[] NO_SECRET = {};

    /** The Java names of the algorithms in RFC 8945 §6. MD5 is not supported. */
    private static final Map<Name, String> JCA_ALGORITHMS =
            Map.of(
                    TSIG.HMAC_SHA1, "HmacSHA1",
                    TSIG.HMAC_SHA224, "HmacSHA224",
                    TSIG.HMAC_SHA256, "HmacSHA256",
                    TSIG.HMAC_SHA384, "HmacSHA384",
                    TSIG.HMAC_SHA512, "HmacSHA512");

    public TsigKeys {
        secrets = Map.copyOf(secrets);
    }

    /**
     * Resolves another plugin's {@code key NAME [ALGORITHM]} option against the keys of the {@code
     * tsig} plugin.
     */
    public static TSIG parseKeyOption(SetupInput input, Directive line) {
        line.requireArgs(1, 2);
        String name = line.argValues().getFirst();
        String algorithm = line.args().size() == 2 ? line.argValues().getLast() : DEFAULT_ALGORITHM;
        return input.context()
                .shared(TsigKeys.class)
                .get()
                .flatMap(keys -> keys.find(name, algorithm))
                .orElseThrow(() ->
                        line.error(
                                "no key \"%s\" for %s in tsig of this server block"
                                        .formatted(name, algorithm)));
    }

    private Optional<TSIG> find(String name, String algorithm) {
        try {
            return find(
                    DomainName.parse(name).toName(),
                    Name.fromString(algorithm.toLowerCase(Locale.ROOT) + "."));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the key, or empty if the name is unknown or the algorithm is not supported. */
    Optional<TSIG> find(Name name, Name algorithm) {
        byte[] secret = secrets.getOrDefault(DomainName.ofWire(name.toWire()), NO_SECRET);
        String jcaName = JCA_ALGORITHMS.getOrDefault(algorithm, "");
        return secret.length == 0 || jcaName.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new TSIG(
                                algorithm,
                                name,
                                new SecretKeySpec(secret, jcaName),
                                clock.withZone(ZoneOffset.UTC)));
    }
}
