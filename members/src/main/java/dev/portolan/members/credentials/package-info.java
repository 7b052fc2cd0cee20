/** The certificates that the leader issues to members, and the expiry of members' credentials. */
@NullMarked
package dev.portolan.members.credentials;

import org.jspecify.annotations.NullMarked;
