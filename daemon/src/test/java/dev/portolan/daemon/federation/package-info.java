/**
 * Integration tests of a complete in-process federation: real manifests, invalid input,
 * authentication, network changes and node failures.
 */
@org.jspecify.annotations.NullMarked
package dev.portolan.daemon.federation;
