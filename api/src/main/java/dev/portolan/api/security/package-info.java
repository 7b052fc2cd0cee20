/**
 * Authentication and TLS: the certificate authority, the certificates and kubeconfigs that it
 * issues, and the verification of bearer tokens, OIDC tokens and client certificates. Authorization
 * is in {@code dev.portolan.api.access}.
 */
@NullMarked
package dev.portolan.api.security;

import org.jspecify.annotations.NullMarked;
