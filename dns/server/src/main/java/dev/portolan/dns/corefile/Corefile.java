package dev.portolan.dns.corefile;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A parsed Corefile, with imports and variables expanded. The arguments of its directives are
 * validated later, when the plugins are set up.
 *
 * @param name the file name for error messages
 * @param path the source file, if any, for reloading
 */
public record Corefile(String name, Optional<Path> path, List<ServerBlock> blocks) {
    private static final String DEFAULT_NAME = "Corefile";

    public Corefile {
        blocks = List.copyOf(blocks);
    }

    /**
     * Parses a file and its imports.
     *
     * @throws CorefileException if the file is unreadable or has a syntax error
     */
    public static Corefile read(Path path) {
        String text;
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(ImportLoader.MAX_FILE_BYTES + 1);
            if (bytes.length > ImportLoader.MAX_FILE_BYTES) {
                throw unreadable(path, "larger than 16 MiB");
            }
            text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (IOException e) {
            throw unreadable(
                    path,
                    switch (e) {
                        case CharacterCodingException _ -> "not UTF-8 text";
                        case NoSuchFileException _ -> "no such file";
                        case AccessDeniedException _ -> "permission denied";
                        default -> String.valueOf(e.getMessage());
                    });
        }
        return new Corefile(
                path.toString(),
                Optional.of(path),
                parse(path.toString(), text, KnownDirectives.NAMES::contains, System.getenv()));
    }

    private static CorefileException unreadable(Path path, String reason) {
        return new CorefileException(
                new CorefileProblem(path.toString(), 0, "Cannot be read: " + reason));
    }

    /**
     * Parses text. Imports are relative to the working directory.
     *
     * @throws CorefileException on a syntax error
     */
    public static Corefile parse(String text) {
        return new Corefile(
                DEFAULT_NAME,
                Optional.empty(),
                parse(DEFAULT_NAME, text, KnownDirectives.NAMES::contains, System.getenv()));
    }

    static List<ServerBlock> parse(
            String file,
            String text,
            Predicate<String> isKnownDirective,
            Map<String, String> environment) {
        return new CorefileParser(
                        file,
                        CorefileLexer.lex(file, text),
                        isKnownDirective,
                        new VariableExpander(environment),
                        new ImportLoader())
                .parse();
    }

    /**
     * Returns the SHA-512 digest of the expanded tokens. Comments and whitespace do not affect it.
     */
    public String digest() {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-512");
            for (ServerBlock block : blocks) {
                updateDigest(digest, block.keys());
                new TreeMap<>(block.directives())
                        .forEach((name, tokens) -> updateDigest(digest, tokens));
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-512", e);
        }
    }

    private static void updateDigest(MessageDigest digest, List<CorefileToken> tokens) {
        for (CorefileToken token : tokens) {
            digest.update(token.text().getBytes(StandardCharsets.UTF_8));
            digest.update((byte) 0);
        }
        digest.update((byte) 1);
    }
}
