package dev.portolan.control.engines.leader;

/**
 * Thrown when the leader steps down while a proposal is in flight. The command may or may not be
 * committed.
 */
public final class LeadershipLostException extends RuntimeException {
    public LeadershipLostException(String cause) {
        super("leadership was lost while the command was in flight: " + cause);
    }
}
