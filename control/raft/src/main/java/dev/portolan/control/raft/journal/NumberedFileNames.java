package dev.portolan.control.raft.journal;

/** A parser for file names that consist of a number and a suffix, such as {@code 12.log}. */
final class NumberedFileNames {
    private static final String DIGITS = "[0-9]{1,18}";

    private NumberedFileNames() {}

    static boolean matches(String name, String suffix) {
        return name.endsWith(suffix)
                && name.substring(0, name.length() - suffix.length()).matches(DIGITS);
    }

    static long number(String name) {
        return Long.parseLong(name, 0, name.indexOf('.'), 10);
    }
}
