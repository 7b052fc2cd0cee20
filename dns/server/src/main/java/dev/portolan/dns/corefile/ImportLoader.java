package dev.portolan.dns.corefile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A loader for the files that a Corefile imports, by name or by a glob with at most one {@code *}
 * and one {@code ?}.
 */
final class ImportLoader {
    private static final Logger log = LoggerFactory.getLogger(ImportLoader.class);
    static final int MAX_FILE_BYTES = 16 << 20;

    private int count;

    /** Thrown if an import fails. The message is shown to the author of the Corefile. */
    static final class ImportException extends Exception {
        ImportException(String message) {
            super(message);
        }
    }

    /** Returns the number of file imports so far. */
    int count() {
        return count;
    }

    /**
     * Returns the tokens of all matching files, ordered by file name.
     *
     * @param importer the importing file; relative paths start at its directory
     */
    List<CorefileToken> load(Path importer, String importPath) throws ImportException {
        count++;
        String pattern = absolute(importer, importPath);
        if (pattern.chars().filter(c -> c == '*').count() > 1
                || pattern.chars().filter(c -> c == '?').count() > 1
                || (pattern.contains("[") && pattern.contains("]"))) {
            throw new ImportException(
                    "Glob pattern may only contain one wildcard (*), but has others: " + pattern);
        }
        List<Path> matches = expandGlob(pattern);
        if (matches.isEmpty()) {
            if (!isPattern(pattern)) {
                throw new ImportException("File to import not found: " + importPath);
            }
            log.warn("event=corefile-import-empty pattern={}", importPath);
        }
        List<CorefileToken> tokens = new ArrayList<>();
        for (Path match : matches) {
            tokens.addAll(read(match));
        }
        return tokens;
    }

    private static String absolute(Path importer, String importPath) throws ImportException {
        try {
            Path directory = importer.toAbsolutePath().getParent();
            Path path = Path.of(importPath);
            return (path.isAbsolute() || directory == null ? path : directory.resolve(path))
                    .normalize()
                    .toString();
        } catch (InvalidPathException e) {
            throw new ImportException("File to import not found: " + importPath);
        }
    }

    private static boolean isPattern(String text) {
        return text.chars().anyMatch(c -> "*?[]".indexOf(c) >= 0);
    }

    private static List<Path> expandGlob(String pattern) throws ImportException {
        Path absolute = Path.of(pattern);
        List<Path> found = new ArrayList<>(List.of(absolute.getRoot()));
        for (Path segment : absolute) {
            List<Path> next = new ArrayList<>();
            for (Path directory : found) {
                addMatches(directory, segment.toString(), next);
            }
            found = next;
        }
        return found;
    }

    private static void addMatches(Path directory, String segment, List<Path> results)
            throws ImportException {
        if (!isPattern(segment)) {
            Path path = directory.resolve(segment);
            if (Files.exists(path)) {
                results.add(path);
            }
            return;
        }
        if (!Files.isDirectory(directory)) {
            return;
        }
        Pattern regex =
                Pattern.compile(
                        Pattern.quote(segment)
                                .replace("*", "\\E[^/]*\\Q")
                                .replace("?", "\\E[^/]\\Q"));
        List<Path> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (regex.matcher(String.valueOf(entry.getFileName())).matches()) {
                    names.add(entry);
                }
            }
        } catch (IOException e) {
            throw new ImportException(
                    "Failed to use import pattern " + segment + " in " + directory + ": " + e);
        }
        names.sort(null);
        results.addAll(names);
    }

    private static List<CorefileToken> read(Path file) throws ImportException {
        if (Files.isDirectory(file)) {
            throw new ImportException("Could not import " + file + ": is a directory");
        }
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new ImportException("Could not import " + file + ": is larger than 16 MiB");
            }
            return CorefileLexer.lex(
                    file.toString(), Files.readString(file, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new ImportException("Could not import " + file + ": " + e);
        }
    }
}
