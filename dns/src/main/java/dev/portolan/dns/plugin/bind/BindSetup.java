package dev.portolan.dns.plugin.bind;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code bind ADDRESS|INTERFACE... { except ADDRESS|INTERFACE... }}, which sets a server block's listen addresses.
 */
public final class BindSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(BindSetup.class);

    @Override
    public String name() {
        return "bind";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<String> addresses = new ArrayList<>();
        for (Directive directive : input.directives()) {
            if (directive.args().isEmpty()) {
                throw directive.problem("at least one address or interface name is expected");
            }
            List<String> chosen = addresses(directive.args());
            for (Directive line : directive.block()) {
                if (!line.word().equals("except")) {
                    throw directive.unknown(line);
                }
                if (line.args().isEmpty()) {
                    throw line.problem("at least one address or interface must be given to except");
                }
                chosen.removeAll(addresses(line.args()));
            }
            addresses.addAll(chosen);
        }
        if (addresses.isEmpty()) {
            log.warn(
                    "event=dns.bind.nowhere line={} detail=\"no address is left to listen on\"",
                    input.directives().getFirst().name().line());
        }
        input.parts().bind(addresses.stream().distinct().toList());
        return Optional.empty();
    }

    private static List<String> addresses(List<Token> words) {
        List<String> addresses = new ArrayList<>();
        for (Token word : words) {
            addresses.addAll(addresses(word));
        }
        return addresses;
    }

    private static List<String> addresses(Token word) {
        try {
            NetworkInterface device = NetworkInterface.getByName(word.text());
            if (device != null) {
                return device.inetAddresses().map(address -> text(address, device)).toList();
            }
        } catch (SocketException e) {
            throw Words.problem(word, "cannot read the addresses of " + word.text() + ": " + e);
        }
        return List.of(
                IpLiteral.text(
                        IpLiteral.parse(word.text())
                                .orElseThrow(() ->
                                        Words.problem(
                                                word,
                                                "not a valid IP address or interface name: "
                                                        + word.text()))));
    }

    /**
 * Formats an address. A link-local IPv6 address gets the interface name as its scope.
 */
    private static String text(InetAddress address, NetworkInterface device) {
        String text = IpLiteral.text(address.getAddress());
        return address.isLinkLocalAddress() && address.getAddress().length == 16
                ? text + "%" + device.getName()
                : text;
    }
}
