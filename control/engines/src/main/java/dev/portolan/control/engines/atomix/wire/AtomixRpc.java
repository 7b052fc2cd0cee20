package dev.portolan.control.engines.atomix.wire;

import dev.portolan.control.raft.peer.MessageKind;
import dev.portolan.control.raft.wire.WireCodec;

/**
 * One Atomix Raft RPC: its message kind on the peer transport, and the codecs of its request and
 * reply.
 */
public record AtomixRpc<Q, R>(MessageKind kind, WireCodec<Q> request, WireCodec<R> reply) {}
