package dev.portolan.config;

/**
 * The unparsed text of one setting, with its location (file and line, variable or flag) for error
 * messages.
 */
record SettingValue(String text, String location) {}
