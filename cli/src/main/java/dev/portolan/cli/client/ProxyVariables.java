package dev.portolan.cli.client;

import dev.portolan.discovery.client.Cidr;

import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Interprets {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY} as Go programs do. */
final class ProxyVariables {
    private ProxyVariables() {}

    /** Returns the proxy for a server. Loopback is never proxied. */
    static Optional<String> proxyFor(URI server, int port, Map<String, String> environment) {
        String host = server.getHost().toLowerCase(Locale.ROOT);
        String exempt = variable("no_proxy", environment).orElse("") + ",localhost,127.0.0.0/8,::1";
        return variable(server.getScheme() + "_proxy", environment)
                .filter(_ ->
                        Stream.of(exempt.toLowerCase(Locale.ROOT).split(","))
                                .map(entry -> entry.strip().replaceFirst(":" + port + "$", ""))
                                .noneMatch(entry -> exempts(entry, host)));
    }

    private static Optional<String> variable(String name, Map<String, String> environment) {
        return Stream.of(name.toUpperCase(Locale.ROOT), name)
                .map(key -> environment.getOrDefault(key, ""))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private static boolean exempts(String entry, String host) {
        if (entry.contains("/")) {
            try {
                return Cidr.parse(entry).contains(InetAddress.ofLiteral(host).getAddress());
            } catch (
                    IllegalArgumentException
                            e) { // a host name, or a malformed entry, which Go skips too
                return false;
            }
        }
        return entry.equals("*")
                || host.equals(entry)
                || host.equals("[" + entry + "]")
                || (!entry.isEmpty() && host.endsWith("." + entry.replaceFirst("^\\*?\\.", "")));
    }
}
