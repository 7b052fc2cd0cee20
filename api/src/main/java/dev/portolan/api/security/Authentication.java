package dev.portolan.api.security;

/**
 * The result of authenticating a request.
 */
public sealed interface Authentication {
    /**
 * The client presented valid credentials.
 */
    record Authenticated(Identity identity) implements Authentication {}

    /**
 * The client presented no credentials.
 */
    record Anonymous() implements Authentication {}

    /**
 * The client presented invalid credentials.
 */
    record Refused(String why) implements Authentication {}
}
