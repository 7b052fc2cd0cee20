package dev.portolan.api.validation;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;

import dev.portolan.model.resource.LabelSyntax;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The formats of names, paths and addresses. The rule tables name them in camel case. */
public enum TextFormat {
    DNS_LABEL(
            matching(63, "[a-z0-9]([-a-z0-9]*[a-z0-9])?"),
            "a lowercase RFC 1123 label must consist of at most 63 lower case alphanumeric"
                    + " characters or '-', and must start and end with an alphanumeric character"),
    SERVICE_NAME(
            matching(63, "[a-z]([-a-z0-9]*[a-z0-9])?"),
            "a DNS-1035 label must consist of at most 63 lower case alphanumeric characters or '-',"
                + " start with an alphabetic character, and end with an alphanumeric character"),
    SUBDOMAIN(
            matching(253, "[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"),
            "a lowercase RFC 1123 subdomain must consist of at most 253 lower case alphanumeric"
                + " characters, '-' or '.', and must start and end with an alphanumeric character"),
    NAME_PREFIX(text -> SUBDOMAIN.matches(text.replaceFirst("-$", "a")), SUBDOMAIN.requirement),
    EXTERNAL_NAME(text -> SUBDOMAIN.matches(text.replaceFirst("\\.$", "")), SUBDOMAIN.requirement),
    WILDCARD_HOST(
            text -> SUBDOMAIN.matches(text.replaceFirst("^\\*\\.", "")), SUBDOMAIN.requirement),
    SEARCH_DOMAIN(
            text -> text.equals(".") || EXTERNAL_NAME.matches(text.replace('_', 'a')),
            SUBDOMAIN.requirement),
    DRIVER_NAME(text -> SUBDOMAIN.matches(text.toLowerCase(Locale.ROOT)), SUBDOMAIN.requirement),
    POOL_NAME(
            text -> Splitter.on('/').splitToStream(text).allMatch(SUBDOMAIN::matches),
            "must be lowercase RFC 1123 subdomains that slashes separate"),
    QUALIFIED_NAME(
            LabelSyntax::isKey,
            "name part must consist of at most 63 alphanumeric characters, '-', '_' or '.', and"
                    + " must start and end with an alphanumeric character, with an optional DNS"
                    + " subdomain prefix and '/'"),
    DRIVER_QUALIFIED_NAME(
            text -> LabelSyntax.isKey(text.toLowerCase(Locale.ROOT)), QUALIFIED_NAME.requirement),
    LABEL_VALUE(
            LabelSyntax::isValue,
            "a valid label must be an empty string or consist of at most 63 alphanumeric"
                    + " characters, '-', '_' or '.', and must start and end with an alphanumeric"
                    + " character"),
    DOMAIN_PREFIXED_PATH(
            matching(1024, "[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[-A-Za-z0-9/._~%!$&'()*+,;=:]+"),
            "must be a domain-prefixed path (such as \"acme.io/foo\")"),
    DEVICE_ATTRIBUTE(
            matching(96, "[A-Za-z0-9]([-A-Za-z0-9.]{0,61}[A-Za-z0-9])?/[A-Za-z_]\\w{0,31}"),
            "must be a domain and a C identifier, such as \"example.com/numa\""),
    QUOTA_SCOPE(
            matching(
                    32,
                    "(Not)?(Terminating|BestEffort)|PriorityClass|CrossNamespacePodAffinity|VolumeAttributesClass"),
            "must be one of Terminating, NotTerminating, BestEffort, NotBestEffort, PriorityClass,"
                    + " CrossNamespacePodAffinity, VolumeAttributesClass"),
    WINDOWS_USER(
            matching(
                    360,
                    "([^\\\\\\p{Cntrl}]{0,255}\\\\)?(?![."
                            + " ]+$)[^\"/\\\\:;|=,+*?<>@\\[\\]\\p{Cntrl}]{1,104}"),
            "must be USER or DOMAIN\\USER, and USER at most 104 characters other than"
                    + " \"/\\:;|=,+*?<>@[]"),
    PORT_NAME(
            matching(15, "(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*"),
            "must be at most 15 characters of a-z, 0-9 and single inner hyphens, with at least one"
                    + " letter"),
    ENV_NAME(
            matching(Integer.MAX_VALUE, "[ -<>-~]+"),
            "a valid environment variable name must consist only of printable ASCII characters"
                    + " other than '='"),
    CONFIG_KEY(
            matching(253, "(?!\\.$|\\.\\.)[-._a-zA-Z0-9]+"),
            "a valid config key must consist of at most 253 alphanumeric characters, '-', '_' or"
                    + " '.', and must not be '.' or start with '..'"),
    CONDITION_REASON(
            matching(Integer.MAX_VALUE, "[A-Za-z]([\\w,:]*\\w)?"), "must be like MyReason"),
    HEADER_NAME(
            matching(Integer.MAX_VALUE, "[-A-Za-z0-9]+"),
            "a valid HTTP header must consist of alphanumeric characters or '-'"),
    SYSCTL_NAME(
            matching(253, "([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?"),
            "must be the name of a kernel parameter, such as net.core.somaxconn"),
    PATH_SEGMENT(
            matching(Integer.MAX_VALUE, "(?!\\.\\.?$)[^/%]*"),
            "may not be '.' or '..', and may not contain '/' or '%'"),
    NOT_BLANK(text -> !text.isEmpty(), "must not be empty"),
    ABSOLUTE_PATH(text -> text.startsWith("/"), "must be an absolute path"),
    NO_BACKSTEPS(text -> !("/" + text + "/").contains("/../"), "must not contain '..'"),
    RELATIVE_PATH(
            text -> !text.startsWith("/") && NO_BACKSTEPS.matches(text),
            "must be a relative path without '..'"),
    FILE_PATH(
            text -> RELATIVE_PATH.matches(text) && !text.startsWith(".."),
            RELATIVE_PATH.requirement),
    ISCSI_NAME(
            matching(
                    1024,
                    "iqn\\.\\d{4}-\\d{2}\\.[-.A-Za-z0-9]+:[^,;*&$|\\s]+|eui.[A-Za-z0-9]{16}|naa.[A-Za-z0-9]{32}"),
            "must be valid format starting with iqn, eui, or naa"),
    IP(
            text -> IpPrefix.ofAddress(text).isPresent(),
            "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"),
    CIDR(
            text -> IpPrefix.parse(text).isPresent(),
            "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"),
    INTERFACE_ADDRESS(
            text ->
                    IpPrefix.parse(text)
                            .filter(prefix ->
                                    text.equals(
                                            InetAddresses.toAddrString(prefix.address())
                                                    + "/"
                                                    + prefix.length()))
                            .isPresent(),
            "must be an address in canonical CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)");

    @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
    private final Predicate<String> test;

    private final String requirement;

    TextFormat(Predicate<String> test, String requirement) {
        this.test = test;
        this.requirement = requirement;
    }

    static Optional<TextFormat> named(String name) {
        return Arrays.stream(values())
                .filter(format -> format.name().replace("_", "").equalsIgnoreCase(name))
                .findFirst();
    }

    public boolean matches(String text) {
        return test.test(text);
    }

    void check(Field field) {
        if (!matches(field.text())) {
            field.invalid(requirement);
        }
    }

    /** Tests the length first, because the JDK's matcher recurses for each repeated group. */
    private static Predicate<String> matching(int maxLength, String regex) {
        Pattern pattern = Pattern.compile(regex);
        return text -> text.length() <= maxLength && pattern.matcher(text).matches();
    }
}
