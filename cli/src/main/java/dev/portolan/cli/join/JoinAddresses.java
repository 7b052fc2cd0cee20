package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.discovery.client.Cidr;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Parses and resolves the addresses of a join. Throws {@link ClientException} naming the option.
 */
final class JoinAddresses {
    private static final int DNS_PORT = 1053;
    private static final int HTTP_PORT = 80;

    private JoinAddresses() {}

    static URI controlNode(String address, URI server) {
        return parse("--control-address", address, server.getPort() < 0 ? 443 : server.getPort());
    }

    /**
     * Returns the control cluster's URL for a member. A loopback address means this machine, so it
     * is replaced by this machine's address on the route to one of the member's nodes.
     */
    static URI defaultControlNode(URI server, List<String> nodeAddresses) {
        if (!resolve("--kubeconfig", server).isLoopbackAddress()) {
            return controlNode(server.getHost(), server);
        }
        String errorMessage =
                "cannot determine the address at which the member reaches "
                        + server
                        + "; set it with --control-address";
        if (nodeAddresses.isEmpty()) {
            throw new ClientException(errorMessage);
        }
        try (var socket = new DatagramSocket()) {
            socket.connect(
                    new InetSocketAddress(nodeAddresses.getFirst(), DNS_PORT)); // sends nothing
            return controlNode(toUrlHost(socket.getLocalAddress()), server);
        } catch (IOException e) {
            throw new ClientException(errorMessage, e);
        }
    }

    /** Returns {@code IP:PORT}, since CoreDNS forwards only to addresses. */
    static String resolver(String address) {
        URI parsed = parse("--resolver", address, DNS_PORT);
        return toUrlHost(resolve("--resolver", parsed)) + ":" + parsed.getPort();
    }

    /** Returns {@code IP:PORT} of the resolver behind a Service. */
    static String resolverBehind(Document service) {
        return new HostPort(service.text("spec", "clusterIP"), DNS_PORT).toString();
    }

    static Gateway gateway(String address) {
        URI parsed = parse("--gateway", address, HTTP_PORT);
        return new Gateway(resolve("--gateway", parsed).getHostAddress(), parsed.getPort());
    }

    static void requireNetwork(String network) {
        try {
            Cidr.parse(network);
        } catch (IllegalArgumentException e) {
            throw new ClientException("--network must be a CIDR", e);
        }
    }

    private static URI parse(String option, String address, int defaultPort) {
        try {
            URI parsed = new URI("https://" + address).parseServerAuthority();
            if (!address.equals(parsed.getAuthority())
                    || parsed.getPort() == 0
                    || parsed.getPort() > 65_535) {
                throw new URISyntaxException(address, "Not a host with a port from 1 to 65535");
            }
            return new URI(
                    "https://"
                            + parsed.getHost()
                            + ":"
                            + (parsed.getPort() < 0 ? defaultPort : parsed.getPort()));
        } catch (URISyntaxException e) {
            throw new ClientException(option + " must be HOST or HOST:PORT", e);
        }
    }

    private static InetAddress resolve(String option, URI address) {
        try {
            return InetAddress.getAllByName(address.getHost())[0];
        } catch (UnknownHostException e) {
            throw new ClientException(option + ": the host does not resolve", e);
        }
    }

    private static String toUrlHost(InetAddress address) {
        return HostPort.urlHost(address.getHostAddress());
    }
}
