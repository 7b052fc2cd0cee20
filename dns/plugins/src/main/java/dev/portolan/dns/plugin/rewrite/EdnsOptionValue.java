package dev.portolan.dns.plugin.rewrite;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The source of the data that a {@code rewrite edns0} rule puts into an EDNS option. */
sealed interface EdnsOptionValue {
    /** Returns the option data for a query. If the result is empty, the rule does not apply. */
    Optional<byte[]> resolve(RewriteState state);

    /** Constant data. */
    final class Fixed implements EdnsOptionValue {
        private final byte[] bytes;

        Fixed(byte[] bytes) {
            this.bytes = bytes.clone();
        }

        @Override
        public Optional<byte[]> resolve(RewriteState state) {
            return Optional.of(bytes);
        }
    }

    /** A query variable such as {@code {client_ip}}, or a metadata label such as {@code {a/b}}. */
    record Variable(String name) implements EdnsOptionValue {
        private static final Map<String, Function<RewriteState, byte[]>> QUERY_VARIABLES =
                Map.of(
                        "qname", state -> utf8(state.query().name().toString()),
                        "qtype", state -> uint16(state.query().type()),
                        "client_ip", state -> state.request().client().getAddress().getAddress(),
                        "client_port", state -> uint16(state.request().client().getPort()),
                        "protocol", state -> utf8(state.request().transport().label()),
                        "server_ip", state -> serverAddress(state).getAddress().getAddress(),
                        "server_port", state -> uint16(serverAddress(state).getPort()));

        /**
         * Returns true if the name is a query variable or has the form of a metadata label, {@code
         * plugin/key}.
         */
        static boolean exists(String name) {
            int slash = name.indexOf('/');
            return QUERY_VARIABLES.containsKey(name) || (slash > 0 && slash < name.length() - 1);
        }

        @Override
        public Optional<byte[]> resolve(RewriteState state) {
            Function<RewriteState, byte[]> extractor = QUERY_VARIABLES.get(name);
            return extractor != null
                    ? Optional.of(extractor.apply(state))
                    : state.request()
                            .metadata()
                            .get(name)
                            .filter(metadata -> !metadata.isEmpty())
                            .map(Variable::utf8);
        }

        private static InetSocketAddress serverAddress(RewriteState state) {
            return state.request().connectionInfo().local();
        }

        private static byte[] utf8(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }

        private static byte[] uint16(int number) {
            return new byte[] {(byte) (number >> 8), (byte) number};
        }
    }

    /** EDNS Client Subnet data: the client's address, truncated to a prefix (RFC 7871 §6). */
    record Subnet(int ipv4PrefixLength, int ipv6PrefixLength) implements EdnsOptionValue {
        @Override
        public Optional<byte[]> resolve(RewriteState state) {
            InetAddress client = state.request().client().getAddress();
            byte[] address = client.getAddress();
            boolean isIpv4 = address.length == 4;
            int bits = isIpv4 ? ipv4PrefixLength : ipv6PrefixLength;
            int length = (bits + 7) / 8;
            if (bits % 8 != 0) {
                address[length - 1] &= (byte) (0xff00 >> bits % 8);
            }
            return Optional.of(
                    ByteBuffer.allocate(4 + length)
                            .putShort((short) (isIpv4 ? 1 : 2))
                            .put((byte) bits)
                            .put((byte) 0)
                            .put(address, 0, length)
                            .array());
        }
    }
}
