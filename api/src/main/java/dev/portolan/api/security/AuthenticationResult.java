package dev.portolan.api.security;

/** The result of authenticating a request. */
public sealed interface AuthenticationResult {
    /** The client presented valid credentials. */
    record Authenticated(UserIdentity identity) implements AuthenticationResult {}

    /** The client presented no credentials. */
    record Anonymous() implements AuthenticationResult {}

    /** The client presented invalid credentials. */
    record Rejected(String reason) implements AuthenticationResult {}
}
