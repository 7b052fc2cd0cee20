/** The key that encrypts Secrets, and members' credentials, in Vault. */
@NullMarked
package dev.portolan.integrations.vault;

import org.jspecify.annotations.NullMarked;
