package dev.portolan.dns.corefile;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The parser that groups Corefile tokens into server blocks. Bug-compatible with CoreDNS, including
 * its error messages; see the conformance tests. Stops at the first error, because later ones would
 * be unreliable.
 */
final class CorefileParser {
    /** The limit on imports per Corefile, counted separately for snippets and files. */
    private static final int MAX_IMPORTS = 10_000;

    private final String file;
    private final List<CorefileToken> tokens;
    private final Predicate<String> isKnownDirective;
    private final VariableExpander variableExpander;
    private final ImportLoader importLoader;
    private final Map<String, List<CorefileToken>> snippets = new HashMap<>();
    private int cursor = -1;
    private int snippetImports;

    CorefileParser(
            String file,
            List<CorefileToken> tokens,
            Predicate<String> isKnownDirective,
            VariableExpander variableExpander,
            ImportLoader importLoader) {
        this.file = file;
        this.tokens = new ArrayList<>(tokens);
        this.isKnownDirective = isKnownDirective;
        this.variableExpander = variableExpander;
        this.importLoader = importLoader;
    }

    /**
     * Parses all server blocks.
     *
     * @throws CorefileException at the first syntax error
     */
    List<ServerBlock> parse() {
        List<ServerBlock> blocks = new ArrayList<>();
        while (advance()) {
            readBlock().filter(block -> !block.keys().isEmpty()).ifPresent(blocks::add);
        }
        return List.copyOf(blocks);
    }

    /** Reads a server block. Returns empty if it was a snippet definition. */
    private Optional<ServerBlock> readBlock() {
        List<CorefileToken> keys = new ArrayList<>();
        Map<String, List<CorefileToken>> directives = new LinkedHashMap<>();
        if (readKeys(keys)) {
            Optional<String> snippet = snippetName(keys);
            if (snippet.isPresent()) {
                defineSnippet(snippet.get());
                return Optional.empty();
            }
            readContents(directives);
        }
        return Optional.of(new ServerBlock(keys, directives));
    }

    /**
     * Reads keys up to the opening brace or the end of the line. Returns false at the end of the
     * input.
     */
    private boolean readKeys(List<CorefileToken> keys) {
        boolean expectAnother = false;
        while (true) {
            String word = variableExpander.expand(text());
            if (word.equals("import") && startsLine()) {
                expandImport();
                if (cursor + 1 > tokens.size()) {
                    return false;
                }
                continue;
            }
            if (word.equals("{")) {
                if (expectAnother) {
                    throw parseError(
                            "Expected another address but had '{' - check for extra comma");
                }
                return true;
            }
            if (!word.isEmpty()) {
                expectAnother = word.endsWith(",");
                String key = expectAnother ? word.substring(0, word.length() - 1) : word;
                keys.add(tokens.get(cursor).withText(key));
            }
            boolean more = advance();
            if (expectAnother && !more) {
                throw unexpectedEnd();
            }
            if (!more) {
                return false;
            }
            if (!expectAnother && startsLine()) {
                return true;
            }
        }
    }

    private static Optional<String> snippetName(List<CorefileToken> keys) {
        if (keys.size() != 1) {
            return Optional.empty();
        }
        String key = keys.getFirst().text();
        boolean isSnippet = key.startsWith("(") && key.endsWith(")");
        return isSnippet ? Optional.of(key.substring(1, key.length() - 1)) : Optional.empty();
    }

    private void defineSnippet(String name) {
        if (snippets.containsKey(name)) {
            throw parseError("redeclaration of previously declared snippet " + name);
        }
        List<CorefileToken> body = snippetBody();
        if (importsItself(name, body)) {
            throw tooManyImports("snippet");
        }
        snippets.put(name, body);
    }

    private List<CorefileToken> snippetBody() {
        expect("{");
        List<CorefileToken> body = new ArrayList<>();
        int depth = 1;
        while (advance()) {
            String word = text();
            if (word.equals("}") && --depth == 0) {
                return body;
            }
            if (word.equals("{")) {
                depth++;
            }
            body.add(tokens.get(cursor));
        }
        throw unexpected("}");
    }

    private boolean importsItself(String name, List<CorefileToken> body) {
        for (int i = 0; i + 1 < body.size(); i++) {
            boolean startsLine = i == 0 || body.get(i - 1).line() != body.get(i).line();
            if (startsLine
                    && body.get(i).text().equals("import")
                    && variableExpander.expand(body.get(i + 1).text()).equals(name)) {
                return true;
            }
        }
        return false;
    }

    /** Reads the directives of a block. A block without braces extends to the end of the file. */
    private void readContents(Map<String, List<CorefileToken>> directives) {
        boolean hasBraces = text().equals("{");
        if (!hasBraces) {
            cursor--;
        }
        while (advance()) {
            String word = text();
            if (word.equals("}")) {
                break;
            }
            if (word.equals("import")) {
                expandImport();
                cursor--;
            } else {
                readDirective(directives);
            }
        }
        if (hasBraces) {
            expect("}");
        }
    }

    private void readDirective(Map<String, List<CorefileToken>> directives) {
        String name = variableExpander.expand(text());
        if (!isKnownDirective.test(name)) {
            throw parseError("Unknown directive '" + name + "'");
        }
        List<CorefileToken> directiveTokens =
                directives.computeIfAbsent(name, key -> new ArrayList<>());
        directiveTokens.add(tokens.get(cursor));
        int depth = 0;
        while (advance()) {
            String word = text();
            if (word.equals("{")) {
                depth++;
            } else if (depth == 0 && startsLine()) {
                cursor--;
                break;
            } else if (word.equals("}")) {
                if (depth == 0) {
                    throw parseError("Unexpected '}' because no matching opening brace");
                }
                depth--;
            } else if (word.equals("import") && startsLine()) {
                expandImport();
                cursor--;
                continue;
            }
            CorefileToken expanded = tokens.get(cursor).withText(variableExpander.expand(word));
            tokens.set(cursor, expanded);
            directiveTokens.add(expanded);
        }
        if (depth > 0) {
            throw unexpectedEnd();
        }
    }

    /** Replaces the import with the imported tokens, and moves the cursor to the first of them. */
    private void expandImport() {
        if (!advanceOnLine()) {
            throw wrongArguments();
        }
        String importPath = variableExpander.expand(text());
        if (importPath.isEmpty()) {
            throw parseError("Import requires a non-empty filepath");
        }
        if (advanceOnLine()) {
            throw parseError("Import takes only one argument (glob pattern or file)");
        }
        List<CorefileToken> imported = loadImport(importPath);
        tokens.subList(cursor - 1, cursor + 1).clear();
        tokens.addAll(cursor - 1, imported);
        cursor--;
    }

    private List<CorefileToken> loadImport(String importPath) {
        List<CorefileToken> snippet = snippets.get(importPath);
        if (snippet != null) {
            if (snippetImports++ >= MAX_IMPORTS) {
                throw tooManyImports("snippet");
            }
            return snippet;
        }
        if (importLoader.count() >= MAX_IMPORTS) {
            throw tooManyImports("file");
        }
        try {
            return importLoader.load(Path.of(currentFile()), importPath);
        } catch (ImportLoader.ImportException e) {
            throw parseError(String.valueOf(e.getMessage()));
        }
    }

    private boolean advance() {
        if (cursor < tokens.size() - 1) {
            cursor++;
            return true;
        }
        return false;
    }

    private boolean advanceOnLine() {
        if (cursor < tokens.size() - 1
                && tokens.get(cursor + 1).continuesLineOf(tokens.get(cursor))) {
            cursor++;
            return true;
        }
        return false;
    }

    private boolean startsLine() {
        return cursor < 1
                || (cursor < tokens.size()
                        && tokens.get(cursor).startsLineAfter(tokens.get(cursor - 1)));
    }

    private String text() {
        return cursor >= 0 && cursor < tokens.size() ? tokens.get(cursor).text() : "";
    }

    private String currentFile() {
        return cursor >= 0 && cursor < tokens.size() ? tokens.get(cursor).file() : file;
    }

    private int currentLine() {
        return cursor >= 0 && cursor < tokens.size() ? tokens.get(cursor).line() : 0;
    }

    private void expect(String brace) {
        if (!text().equals(brace)) {
            throw unexpected(brace);
        }
    }

    private CorefileException unexpected(String expected) {
        return new CorefileException(
                new CorefileProblem(
                        currentFile(),
                        currentLine(),
                        "Syntax error: Unexpected token '"
                                + text()
                                + "', expecting '"
                                + expected
                                + "'"));
    }

    private CorefileException unexpectedEnd() {
        return parseError("Unexpected EOF");
    }

    private CorefileException wrongArguments() {
        return parseError(
                text().equals("{")
                        ? "Unexpected token '{', expecting argument"
                        : "Wrong argument count or unexpected line ending after '" + text() + "'");
    }

    private CorefileException tooManyImports(String kind) {
        return parseError("maximum " + kind + " import depth (" + MAX_IMPORTS + ") exceeded");
    }

    private CorefileException parseError(String message) {
        return new CorefileException(
                new CorefileProblem(
                        currentFile(), currentLine(), message, /* isParseError= */ true));
    }
}
