package dev.portolan.api.schema.structural;

import static java.util.Map.entry;

import com.google.common.base.CharMatcher;
import com.google.common.net.InetAddresses;
import com.google.re2j.Pattern;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The string formats that kube-apiserver validates. It ignores all others, and so do we. */
public final class StringFormats {

    public static final String LABEL_RULE =
            "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start"
                    + " with an alphabetic character, and end with an alphanumeric character (e.g."
                    + " 'my-name',  or 'abc-123', regex used for validation is"
                    + " '[a-z]([-a-z0-9]*[a-z0-9])?')";
    public static final String KIND_RULE =
            "may have mixed case, but should otherwise match: " + LABEL_RULE;

    /** No value of a format but {@code byte} is usefully longer, and this bounds the matching. */
    private static final int MAX_LENGTH = 8192;

    private static final int MAX_NAME_LENGTH = 32;
    private static final String HEX = "[0-9a-fA-F]";
    private static final String BYTE = "\\s*(0|[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5])\\s*";
    private static final String HOST_PART = "[a-zA-Z0-9\\p{S}\\p{L}]";
    private static final Predicate<String> DNS_1035_LABEL = regex(63, "[a-z]([-a-z0-9]*[a-z0-9])?");
    private static final Predicate<String> DATE = regex("\\d{4}-\\d\\d-\\d\\d");
    private static final Predicate<String> TIME =
            regex("(?i)t([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(.\\d+)?(z|[+-]\\d\\d:\\d\\d)");
    private static final Predicate<String> CARD_DIGITS = regex("[2-6]\\d{12,15}");

    private static final Map<String, Predicate<String>> CHECKS =
            Map.ofEntries(
                    entry("bsonobjectid", regex(HEX + "{24}")),
                    entry("uri", regex("(/|[a-zA-Z][-+.a-zA-Z0-9]*:)[^\\x00-\\x1f\\x7f]*|\\*")),
                    entry("email", regex("[^@\\s<>]+@[^@\\s<>]+|[^<>@]*<[^@\\s<>]+@[^@\\s<>]+>")),
                    entry(
                            "hostname",
                            regex(
                                    255,
                                    "P(-?P*)?|(P((P|-)*P)?\\.)+[a-zA-Z\\p{L}]{2,}"
                                            .replace("P", HOST_PART))),
                    entry("ipv4", text -> isAddress(text) && text.contains(".")),
                    entry("ipv6", text -> isAddress(text) && text.contains(":")),
                    entry("cidr", StringFormats::isCidr),
                    entry(
                            "mac",
                            regex(
                                    "HH(:HH){5}((:HH){2}|(:HH){14})?|HH(-HH){5}((-HH){2}|(-HH){14})?|H{4}(\\.H{4}){2}(\\.H{4}|(\\.H{4}){7})?"
                                            .replace("H", HEX))),
                    entry("uuid", uuid(HEX, HEX)),
                    entry("uuid3", uuid("3", HEX)),
                    entry("uuid4", uuid("4", "[89abAB]")),
                    entry("uuid5", uuid("5", "[89abAB]")),
                    entry("isbn", text -> isIsbn10(text) || isIsbn13(text)),
                    entry("isbn10", StringFormats::isIsbn10),
                    entry("isbn13", StringFormats::isIsbn13),
                    entry("creditcard", StringFormats::isCreditCard),
                    entry("ssn", regex("\\d{3}[- ]\\d\\d[- ]\\d{4}")),
                    entry("hexcolor", regex("#?(" + HEX + "{3}){1,2}")),
                    entry("rgbcolor", regex("rgb\\(" + BYTE + "," + BYTE + "," + BYTE + "\\)")),
                    entry("byte", StringFormats::isBase64),
                    entry("date", StringFormats::isDate),
                    entry("datetime", StringFormats::isDateTime),
                    entry(
                            "duration",
                            regex(
                                    "[-+]?0|(?i).*\\d\\s*((ns|us|µs|ms|s|m|h|hr|d|w|wk)([^a-zµ].*)?|(nano|micro|milli|sec|min|hour|day|week).*)")),
                    entry("password", _ -> true));

    private StringFormats() {}

    static boolean accepts(String format, String text) {
        return checkOf(format).map(check -> check.test(text)).orElse(true);
    }

    static boolean isKnown(String format) {
        return checkOf(format).isPresent();
    }

    private static Optional<Predicate<String>> checkOf(String format) {
        return format.length() > MAX_NAME_LENGTH
                ? Optional.empty()
                : Optional.ofNullable(CHECKS.get(format.replace("-", "")));
    }

    /** Returns true for a label as RFC 1035 defines it, which begins with a letter. */
    public static boolean isLabel(String text) {
        return DNS_1035_LABEL.test(text);
    }

    public static boolean isKind(String text) {
        return isLabel(text.toLowerCase(Locale.ROOT));
    }

    private static Predicate<String> regex(String expression) {
        return regex(MAX_LENGTH, expression);
    }

    private static Predicate<String> regex(int maxLength, String expression) {
        Pattern pattern = Pattern.compile(expression);
        return text -> text.length() <= maxLength && pattern.matches(text);
    }

    private static Predicate<String> uuid(String version, String variant) {
        return regex(
                ("H{8}-?H{4}-?" + version + "H{3}-?" + variant + "H{3}-?H{12}").replace("H", HEX));
    }

    /** Unlike Guava, Kubernetes accepts leading zeros. */
    private static boolean isAddress(String text) {
        return text.length() <= 45
                && !text.contains("%")
                && InetAddresses.isInetAddress(text.replaceAll("(^|\\.)0+(?=\\d)", "$1"));
    }

    private static boolean isCidr(String text) {
        int slash = text.indexOf('/');
        String bits = text.substring(slash + 1);
        return slash > 0
                && isAddress(text.substring(0, slash))
                && bits.matches("\\d{1,3}")
                && Integer.parseInt(bits) <= (text.contains(":") ? 128 : 32);
    }

    private static boolean isBase64(String text) {
        try {
            Base64.getDecoder().decode(text);
            return !text.isEmpty() && text.length() % 4 == 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isDate(String text) {
        try {
            return DATE.test(text) && LocalDate.parse(text).getYear() >= 0;
        } catch (DateTimeException e) {
            return false;
        }
    }

    private static boolean isDateTime(String text) {
        return text.length() > 10 && isDate(text.substring(0, 10)) && TIME.test(text.substring(10));
    }

    private static boolean isIsbn10(String text) {
        String digits = CharMatcher.anyOf(" -").removeFrom(text);
        if (!digits.matches("\\d{9}[\\dX]")) {
            return false;
        }
        int sum = 0;
        for (int i = 0; i < 10; i++) {
            sum += (i + 1) * (digits.charAt(i) == 'X' ? 10 : digits.charAt(i) - '0');
        }
        return sum % 11 == 0;
    }

    private static boolean isIsbn13(String text) {
        String digits = CharMatcher.anyOf(" -").removeFrom(text);
        if (!digits.matches("\\d{13}")) {
            return false;
        }
        int sum = 0;
        for (int i = 0; i < 13; i++) {
            sum += (i % 2 == 0 ? 1 : 3) * (digits.charAt(i) - '0');
        }
        return sum % 10 == 0;
    }

    /** Checks the Luhn sum. */
    private static boolean isCreditCard(String text) {
        String digits = CharMatcher.inRange('0', '9').retainFrom(text);
        if (!CARD_DIGITS.test(digits)) {
            return false;
        }
        int sum = 0;
        for (int i = 0; i < digits.length(); i++) {
            int weighted = (digits.charAt(digits.length() - 1 - i) - '0') * (1 + i % 2);
            sum += weighted / 10 + weighted % 10;
        }
        return sum % 10 == 0;
    }
}
