package dev.portolan.daemon.node;

import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.PrivateFiles;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.config.PortolanConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The static bearer tokens that a control node accepts. They come from {@code api.tokens}. If that
 * setting is empty, the node uses one administrator token, {@code admin.token} in {@code api.pki}.
 *
 * @param adminToken the administrator token; empty if {@code api.tokens} is set, or if {@code
 *     api.pki} is read-only and has none
 */
public record AccessTokens(BearerTokens tokens, Optional<String> adminToken) {
    public static final String ADMIN_TOKEN = "admin.token";

    private static final int TOKEN_BYTES = 32;

    /**
     * Reads the token files, and creates {@code admin.token} if it is needed and missing.
     *
     * @throws IOException if a token file cannot be read or written
     */
    public static AccessTokens read(PortolanConfig config, RandomGenerator random)
            throws IOException {
        Map<String, UserIdentity> identities = new HashMap<>();
        for (PortolanConfig.Token token : config.api().tokens()) {
            identities.put(
                    Files.readString(token.tokenFile()).strip(),
                    new UserIdentity(token.user(), token.groups()));
        }
        if (!identities.isEmpty()) {
            return new AccessTokens(new BearerTokens(identities), Optional.empty());
        }
        Path pki = config.api().pki();
        Path file = pki.resolve(ADMIN_TOKEN);
        if (!Files.exists(file) && Files.exists(pki) && !Files.isWritable(pki)) {
            return new AccessTokens(new BearerTokens(Map.of()), Optional.empty());
        }
        String adminToken = readOrCreateAdminToken(file, random);
        return new AccessTokens(
                new BearerTokens(Map.of(adminToken, UserIdentity.administrator("admin"))),
                Optional.of(adminToken));
    }

    private static String readOrCreateAdminToken(Path file, RandomGenerator random)
            throws IOException {
        if (!Files.exists(file)) {
            byte[] bytes = new byte[TOKEN_BYTES];
            random.nextBytes(bytes);
            PrivateFiles.writeIfAbsent(file, HexFormat.of().formatHex(bytes) + "\n");
        }
        return Files.readString(file).strip();
    }

    @Override
    public String toString() {
        return "AccessTokens[not shown]";
    }
}
