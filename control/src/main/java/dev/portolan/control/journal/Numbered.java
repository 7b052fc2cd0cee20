package dev.portolan.control.journal;

/**
 * A parser for file names that consist of a number and a suffix, such as {@code 12.log}.
 */
final class Numbered {
    private static final String DIGITS = "[0-9]{1,18}";

    private Numbered() {}

    static boolean is(String name, String suffix) {
        return name.endsWith(suffix)
                && name.substring(0, name.length() - suffix.length()).matches(DIGITS);
    }

    static long number(String name) {
        return Long.parseLong(name, 0, name.indexOf('.'), 10);
    }
}
