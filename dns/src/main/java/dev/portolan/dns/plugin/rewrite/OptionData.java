package dev.portolan.dns.plugin.rewrite;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The source of the data that a {@code rewrite edns0} rule puts into an EDNS option.
 */
sealed interface OptionData {
    /**
 * Returns the option data for a query. If the result is empty, the rule does not apply.
 */
    Optional<byte[]> in(Draft draft);

    /**
 * Constant data.
 */
    final class Fixed implements OptionData {
        private final byte[] bytes;

        Fixed(byte[] bytes) {
            this.bytes = bytes.clone();
        }

        @Override
        public Optional<byte[]> in(Draft draft) {
            return Optional.of(bytes);
        }
    }

    /**
 * A query variable such as {@code {client_ip}}, or a metadata label such as {@code {a/b}}.
 */
    record Variable(String name) implements OptionData {
        private static final Map<String, Function<Draft, byte[]>> OF_QUERY =
                Map.of(
                        "qname", draft -> text(draft.query().name().toString()),
                        "qtype", draft -> number(draft.query().type()),
                        "client_ip", draft -> draft.request().client().getAddress().getAddress(),
                        "client_port", draft -> number(draft.request().client().getPort()),
                        "protocol", draft -> text(draft.request().transport().label()),
                        "server_ip", draft -> local(draft).getAddress().getAddress(),
                        "server_port", draft -> number(local(draft).getPort()));

        /**
 * Returns true if the name is a query variable or has the form of a metadata label, {@code plugin/key}.
 */
        static boolean exists(String name) {
            int slash = name.indexOf('/');
            return OF_QUERY.containsKey(name) || (slash > 0 && slash < name.length() - 1);
        }

        @Override
        public Optional<byte[]> in(Draft draft) {
            Function<Draft, byte[]> value = OF_QUERY.get(name);
            return value != null
                    ? Optional.of(value.apply(draft))
                    : draft.request()
                            .metadata()
                            .get(name)
                            .filter(known -> !known.isEmpty())
                            .map(Variable::text);
        }

        private static InetSocketAddress local(Draft draft) {
            return draft.request().arrival().local();
        }

        private static byte[] text(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }

        private static byte[] number(int number) {
            return new byte[] {(byte) (number >> 8), (byte) number};
        }
    }

    /**
 * EDNS Client Subnet data: the client's address, truncated to a prefix (RFC 7871 §6).
 */
    record Subnet(int ipv4, int ipv6) implements OptionData {
        @Override
        public Optional<byte[]> in(Draft draft) {
            InetAddress client = draft.request().client().getAddress();
            byte[] address = client.getAddress();
            boolean isIpv4 = address.length == 4;
            int bits = isIpv4 ? ipv4 : ipv6;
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
