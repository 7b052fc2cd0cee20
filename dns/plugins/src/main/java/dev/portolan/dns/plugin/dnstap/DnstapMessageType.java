package dev.portolan.dns.plugin.dnstap;

/**
 * The dnstap message types, in the order of their protobuf numbers. This server emits only the
 * client and forwarder types, but {@code message_types} accepts all.
 *
 * @see <a href="https://github.com/dnstap/dnstap.pb/blob/master/dnstap.proto">dnstap.proto</a>
 */
enum DnstapMessageType {
    AUTH_QUERY,
    AUTH_RESPONSE,
    RESOLVER_QUERY,
    RESOLVER_RESPONSE,
    CLIENT_QUERY,
    CLIENT_RESPONSE,
    FORWARDER_QUERY,
    FORWARDER_RESPONSE,
    STUB_QUERY,
    STUB_RESPONSE,
    TOOL_QUERY,
    TOOL_RESPONSE,
    UPDATE_QUERY,
    UPDATE_RESPONSE;

    int number() {
        return ordinal() + 1;
    }
}
