package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

/** A Raft message and its recipient. */
public record OutboundMessage(NodeName to, RaftMessage message) {}
